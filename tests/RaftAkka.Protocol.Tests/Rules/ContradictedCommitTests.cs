using RaftAkka.Protocol.Messages.Peers;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>
/// <see cref="MessageRule.ContradictsCommitted"/>. Sam follows Ann in term 5. Its log is 1@1, 2@1, 3@4, 4@5,
/// and the first three are committed.
/// </summary>
public sealed class ContradictedCommitTests
{
    private static readonly ReceiverState Sam =
        new(new ServerId("sam"), new Term(5), new ServerId("ann"), LogOf(1, 1, 4, 5), Committed: At(3));

    [Theory]
    [InlineData(2, 1, false)]
    [InlineData(2, 2, true)]
    [InlineData(3, 4, false)]
    [InlineData(3, 5, true)]
    [InlineData(4, 4, false)]
    public void A_leader_may_differ_only_after_the_committed_entries(int index, int term, bool contradicts)
    {
        var snapshot = new InstallSnapshot(Header(5), Id(index, term), Bytes: 1, Checksum: 1, 0, new byte[1]);

        Assert.Equal(contradicts, MessageRule.ContradictsCommitted(Heartbeat(Id(index, term)), Sam));
        Assert.Equal(contradicts, MessageRule.ContradictsCommitted(snapshot, Sam));
    }

    [Theory, InlineData(3, false), InlineData(4, true)]
    public void An_outline_shows_the_term_of_the_last_committed_entry(int startOfTerm4, bool contradicts)
    {
        var heartbeat = Heartbeat(Id(9, 5)) with { Outline = [Id(1, 1), Id(startOfTerm4, 4), Id(8, 5)] };

        Assert.Equal(contradicts, MessageRule.ContradictsCommitted(heartbeat, Sam));
    }

    [Theory, InlineData(4, false), InlineData(5, true)]
    public void No_entry_before_the_base_has_a_later_term_than_the_base(int term, bool contradicts)
    {
        var compacted = Sam with { Log = new LogTerms(Id(3, 4), [], last: Id(3, 4)) };

        Assert.Equal(contradicts, MessageRule.ContradictsCommitted(Heartbeat(Id(2, term)), compacted));
    }

    [Theory, InlineData(3, false), InlineData(4, true)]
    public void A_second_leader_of_a_term_contradicts_the_commits_of_that_term(int commit, bool contradicts)
    {
        var followsBea = Sam with { Leader = new ServerId("bea"), Committed = At(commit) };

        Assert.Equal(contradicts, MessageRule.ContradictsCommitted(Heartbeat(Id(4, 5)), followsBea));
    }

    [Fact]
    public void Earlier_leaders_and_candidates_need_not_have_the_committed_entries()
    {
        Assert.False(MessageRule.ContradictsCommitted(Heartbeat(Id(3, 3), term: 3), Sam));
        Assert.False(MessageRule.ContradictsCommitted(new RequestVote(Header(6), Id(3, 3)), Sam));
    }

    [Fact]
    public void A_wrong_term_before_the_first_entry_contradicts_no_commit() =>
        Assert.False(MessageRule.ContradictsCommitted(Heartbeat(Id(0, 1)), Sam));

    private static MessageHeader Header(int term) =>
        new(new ClusterId("test"), new GroupName("raft"), new ServerId("ann"), new Term(term));

    private static AppendEntries Heartbeat(EntryId previous, int term = 5) =>
        new(Header(term), previous, LogSlice.Empty, LogIndex.Zero, ReadRound.None);
}
