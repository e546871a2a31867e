using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Tests.Membership;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Protocol.Tests.Rules;

/// <summary>
/// Invalid messages, each beside the most similar valid one. The receiver is Sam in term 5; its log is 1@1, 2@1, 3@4, 4@5,
/// and the first three are committed.
/// </summary>
public sealed class MessageRuleTests
{
    private static readonly ServerId Sam = new("sam");
    private static readonly ServerId Ann = new("ann");
    private static readonly ServerId Bea = new("bea");

    /// <summary>A follower of Ann hears these from her.</summary>
    public static TheoryData<string, object, object> FromItsLeader => new()
    {
        { "has an entry", Append(Id(5, 6)), Append(Id(5, 5)) },
        { "has an entry", Append(Id(5, 0)), Append(Id(0, 0)) },
        { "do not follow", Append(Id(4, 5), Logs.Entries(6, 5)), Append(Id(4, 5), Logs.Entries(5, 5)) },
        { "do not follow", Append(Id(4, 5), Logs.Entries(5, 4)), Append(Id(4, 5), Logs.Entries(5, 5)) },
        { "has no entries", Append(Id(4, 5), Logs.Entries(5, 6)), Append(Id(4, 5), Logs.Entries(5, 5)) },
        { "has no entries", Append(Id(4, 5), Logs.Entries(5, 5, 6)), Append(Id(4, 5), Logs.Entries(5, 5, 5)) },
        { "has no entries", Append(Id(0, 0), Logs.Entries(1, 0)), Append(Id(0, 0), Logs.Entries(1, 1)) },
        { "is committed here", Append(Id(3, 5)), Append(Id(3, 4)) },
        { "is committed here", Append(Id(2, 1), Logs.Entries(3, 5)), Append(Id(2, 1), Logs.Entries(3, 4)) },
        { "is committed here", Append(Id(1, 1), Logs.Entries(2, 1, 5)), Append(Id(3, 4), Logs.Entries(4, 4)) },
        { "no snapshot can reach", Install(Last(Headroom.SnapshotIndexMax + 1)), Install(Last(Headroom.SnapshotIndexMax)) },
        { "has no snapshot", Install(Id(9, 6)), Install(Id(9, 5)) },
        { "has no snapshot", Install(Id(0, 0)), Install(Id(1, 1)) },
        { "contradicts", Install(Id(9, 3)), Install(Id(9, 4)) },
        { "contradicts", Install(Id(3, 5)), Install(Id(3, 4)) },
        { "does not fit a file", Install(Id(9, 5), offset: 91), Install(Id(9, 5), offset: 90) },
        { "does not fit a file", Install(Id(9, 5), offset: -1), Install(Id(9, 5), offset: 0) },
        { "does not fit a file", Install(Id(9, 5), length: 0), Install(Id(9, 5), length: 1) },
        { "is committed up to", ReadIndex(Headroom.IndexMax + 1), ReadIndex(Headroom.IndexMax) },
    };

    /// <summary>Sam leads term 5, and hears these answers.</summary>
    public static TheoryData<string, object, object> ToTheLeader => new()
    {
        { "it accepts entry 5", Accepted(5), Accepted(4) },
        { "it accepts entry 5", Accepted(5), Accepted(5, term: 4) },
        { "it rejects entry 5", Rejected(Id(5, 5), Id(3, 4)), Rejected(Id(4, 5), Id(4, 4)) },
        { "because of the later entry", Rejected(Id(3, 4), Id(4, 4)), Rejected(Id(3, 4), Id(3, 1)) },
        { "because of the later entry", Rejected(Id(3, 0), Id(0, 0)), Rejected(Id(3, 4), Id(0, 0)) },
        { "only the leader", Append(Id(0, 0)), Append(Id(0, 0), term: 4) },
        { "only the leader", new TimeoutNow(Header(5)), new TimeoutNow(Header(6)) },
    };

    /// <summary>Sam knows no leader, and hears these candidates and others.</summary>
    public static TheoryData<string, object, object> WithoutALeader => new()
    {
        { "has no last entry", Vote(6, Id(9, 6)), Vote(6, Id(9, 5)) },
        { "has no last entry", Vote(6, Id(9, 0)), Vote(6, Id(0, 0)) },
        { "it proposes term 5", PreVote(5, proposed: 5, Id(4, 5)), PreVote(5, proposed: 6, Id(4, 5)) },
        { "has no last entry", PreVote(5, proposed: 6, Id(9, 6)), PreVote(5, proposed: 6, Id(9, 5)) },
        { "has no last entry", PreVote(5, proposed: 6, Id(9, 0)), PreVote(5, proposed: 6, Id(0, 0)) },
        { "no cluster can reach term", Vote(Headroom.TermMax + 1, Id(0, 0)), Vote(5 + Headroom.TermJumpMax, Id(0, 0)) },
        { "elections after this server's term 5", Vote(6 + Headroom.TermJumpMax, Id(0, 0)), Vote(5 + Headroom.TermJumpMax, Id(0, 0)) },
        { "after this server's term 5", PreVote(5, 6 + Headroom.TermJumpMax, Id(0, 0)), PreVote(5, 5 + Headroom.TermJumpMax, Id(0, 0)) },
        { "has no snapshot", new SnapshotChunkStored(Header(5), Id(9, 6), 1), new SnapshotChunkStored(Header(5), Id(9, 5), 1) },
        { "has this configuration", Members(0, "a b"), Members(1, "a b") },
        { "has this configuration", Members(Headroom.IndexMax + 1, "a b"), Members(Headroom.IndexMax, "a b") },
        { "has this configuration", Members(1, ""), Members(1, "a") },
        { "its members include sam", Removal("ann sam"), Removal("ann bea") },
    };

    [Theory, MemberData(nameof(FromItsLeader))]
    public void A_follower_detects_messages_that_its_leader_cannot_send(string problem, object wrong, object right) =>
        AssertTold(problem, (IPeerMessage)wrong, (IPeerMessage)right, leader: Ann);

    [Theory, MemberData(nameof(ToTheLeader))]
    public void A_leader_detects_messages_that_its_followers_cannot_send(string problem, object wrong, object right) =>
        AssertTold(problem, (IPeerMessage)wrong, (IPeerMessage)right, leader: Sam);

    [Theory, MemberData(nameof(WithoutALeader))]
    public void Every_server_detects_messages_that_no_server_can_send(string problem, object wrong, object right) =>
        AssertTold(problem, (IPeerMessage)wrong, (IPeerMessage)right, leader: null);

    [Fact]
    public void A_leaders_message_from_another_server_of_the_term_is_wrong()
    {
        Assert.Contains("which is bea", Problem(Append(Id(0, 0)), leader: Bea), StringComparison.Ordinal);
        Assert.Contains("which is bea", Problem(Install(Id(9, 5)), leader: Bea), StringComparison.Ordinal);
        Assert.Contains("which is bea", Problem(ReadIndex(3), leader: Bea), StringComparison.Ordinal);
    }

    // It is rejected for its term, and what it says of the log does not matter.
    [Fact]
    public void A_message_of_an_earlier_term_cannot_contradict_later_commits()
    {
        Assert.Null(Problem(Append(Id(3, 3), term: 4), leader: Ann));
        Assert.Null(Problem(Install(Id(3, 3), term: 4), leader: Ann));
    }

    // The terms before the log's base are unknown.
    [Fact]
    public void A_snapshot_before_the_base_is_checked_by_the_order_of_terms()
    {
        var log = LogOf(1, 1, 4, 5);
        log.CompactTo(Id(3, 4));

        Assert.Null(Problem(Install(Id(2, 4)), leader: Ann, log));
        Assert.NotNull(Problem(Install(Id(2, 5)), leader: Ann, log));
        Assert.Null(Problem(Append(Id(2, 3)), leader: Ann, log));
    }

    [Fact]
    public void An_append_that_contradicts_the_base_is_wrong()
    {
        var log = LogOf(1, 1, 4, 5);
        log.CompactTo(Id(3, 4));

        Assert.Contains("contradicts entry 3@4", Problem(Append(Id(3, 5)), leader: Ann, log), StringComparison.Ordinal);
        Assert.Null(Problem(Append(Id(3, 4)), leader: Ann, log));
    }

    private static void AssertTold(string problem, IPeerMessage wrong, IPeerMessage right, ServerId? leader)
    {
        Assert.Contains(problem, Problem(wrong, leader), StringComparison.Ordinal);
        Assert.Null(Problem(right, leader));
    }

    private static string? Problem(IPeerMessage message, ServerId? leader, LogTerms? log = null) =>
        MessageRule.Problem(message, new ReceiverState(Sam, new Term(5), leader, log ?? LogOf(1, 1, 4, 5), At(3)));

    private static MessageHeader Header(long term) => new(new ClusterId("test"), new GroupName("raft"), Ann, new Term(term));

    private static AppendEntries Append(EntryId previous, LogSlice? entries = null, int term = 5) =>
        new(Header(term), previous, entries ?? LogSlice.Empty, LogIndex.Zero, ReadRound.None);

    private static AppendAccepted Accepted(int matched, int term = 5) => new(Header(term), At(matched), ReadRound.None);

    private static AppendRejected Rejected(EntryId rejected, EntryId conflict) => new(Header(5), rejected, conflict, ReadRound.None);

    private static InstallSnapshot Install(EntryId last, long offset = 0, int length = 10, int term = 5) =>
        new(Header(term), last, Bytes: 100, Checksum: 1, offset, new byte[length]);

    private static ReadIndexReply ReadIndex(long index) => new(Header(5), default, new LogIndex(index));

    private static EntryId Last(long index) => new(new Term(5), new LogIndex(index));

    private static ConfigurationReply Members(long index, string members) =>
        new(Header(5), new LogIndex(index), Clusters.Of(members));

    private static RemovalNotice Removal(string members) => new(Header(5))
    {
        View = ClusterView.Empty with
        {
            Members = [.. members.Split(' ').Select(name => new MemberAddress(new ServerId(name), $"{name}:4053"))],
        },
    };

    private static RequestVote Vote(long term, EntryId last) => new(Header(term), last);

    private static RequestPreVote PreVote(long term, long proposed, EntryId last) => new(Header(term), new Term(proposed), last);
}
