namespace RaftAkka.Protocol.Tests.Membership;

public sealed class RecoveryMarkTests
{
    private static readonly RecoveryMark Mark = new(new Term(12));

    [Fact]
    public void A_mark_is_stored_as_a_removed_server()
    {
        var stored = new ServerId("recovered.in.term.12");

        Assert.Equal(stored, Mark.ToRemoved());
        Assert.Equal(Mark, RecoveryMark.FromRemoved(stored));
    }

    [Theory]
    [InlineData("ann")]
    [InlineData("recovered.in.term.two")]
    [InlineData("recovered.in.term.012")]
    [InlineData("recovered.in.term.-12")]
    public void The_id_of_a_server_is_no_mark(string id) =>
        Assert.Equal(RecoveryMark.None, RecoveryMark.FromRemoved(new ServerId(id)));

    [Theory, InlineData(0, true), InlineData(11, true), InlineData(12, false), InlineData(13, false)]
    public void The_recovery_in_the_higher_term_is_the_later_one(int otherTerm, bool isLater) =>
        Assert.Equal(isLater, Mark.IsLaterThan(new RecoveryMark(new Term(otherTerm))));
}
