namespace RaftAkka.Protocol.Tests.Membership;

public sealed class FoundingIdTests
{
    private static readonly FoundingId Founding = new(0x00000abc_00000007);

    [Fact]
    public void An_id_is_stored_as_a_removed_server_with_sixteen_digits()
    {
        var stored = new ServerId("founded.00000abc00000007");

        Assert.Equal(stored, Founding.ToRemoved());
        Assert.Equal(Founding, FoundingId.FromRemoved(stored));
    }

    [Theory]
    [InlineData("ann")]
    [InlineData("founded.today")]
    [InlineData("founded.abc")]
    [InlineData("founded.ffffffffffffffff")]
    public void The_id_of_a_server_is_no_founding_id(string id) =>
        Assert.Equal(FoundingId.None, FoundingId.FromRemoved(new ServerId(id)));

    [Fact]
    public void A_successor_keeps_the_upper_half_and_gets_a_random_lower_half() =>
        Assert.Equal(new FoundingId(0x00000abc_88888888), Founding.Successor(random: 0x11111111_88888888));

    [Theory, InlineData(7, 7), InlineData(7, 0), InlineData(0xffffffffL, -1)]
    public void A_successor_is_known_and_new_whatever_the_random_number(long value, long random)
    {
        var founding = new FoundingId(value);

        Assert.NotEqual(founding, founding.Successor(random));
        Assert.NotEqual(FoundingId.None, founding.Successor(random));
    }

    [Fact]
    public void Clusters_are_related_only_if_they_go_back_to_one_founding()
    {
        Assert.True(Founding.IsRelatedTo(Founding));
        Assert.True(Founding.IsRelatedTo(Founding.Successor(1).Successor(-1)));
        Assert.False(Founding.IsRelatedTo(new FoundingId(0x00000abd_00000007)));
    }

    [Theory]
    [InlineData(7, 8, true), InlineData(7, 7, false), InlineData(7, 0, false), InlineData(0, 7, false)]
    public void Only_known_ids_that_differ_contradict_each_other(long one, long other, bool contradicts) =>
        Assert.Equal(contradicts, new FoundingId(one).Contradicts(new FoundingId(other)));
}
