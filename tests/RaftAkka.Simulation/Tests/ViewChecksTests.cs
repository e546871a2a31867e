using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Tests;

/// <summary>Which members a server may tell, given its log and those of the others.</summary>
public sealed class ViewChecksTests
{
    private static readonly ServerId S1 = new("s1");
    private static readonly ServerId S2 = new("s2");
    private static readonly ServerId Joiner = new("s4");
    private static readonly Configuration Two = Configuration.Of([new(S1, "s1:1"), new(S2, "s2:1")]);
    private static readonly Configuration WithLearner =
        Configuration.Of([.. Two.Members, new(new ServerId("s3"), "s3:1", MemberRole.Learner)]);

    private readonly Violations _violations = new(new EventLog(new EventLoop(1), Describe.Message));
    private readonly ProtocolChecks _checks;

    public ViewChecksTests()
    {
        _checks = new ProtocolChecks(_violations, Two);
        Writes(S1, Entry(1, term: 1, Two), LogEntry.Create(new EntryId(new Term(2), new LogIndex(2)), EntryKind.NoOp, []));
        Writes(S2, Entry(1, term: 1, Two), Entry(2, term: 1, WithLearner));
    }

    // Seeds 17, 142 and 170. A snapshot names the members at its last entry, but not the index of their configuration.
    // Another server's log had a configuration at exactly that index, which was never committed.
    [Fact]
    public void The_members_in_a_snapshot_are_those_of_the_log_that_it_replaces()
    {
        Tells(S1, Two, index: 2);

        Assert.Empty(_violations.Found);
    }

    [Fact]
    public void An_untrusted_server_may_repeat_the_members_that_another_server_named()
    {
        Tells(S1, WithLearner, index: 2);

        Assert.Empty(_violations.Found);
    }

    [Fact]
    public void Members_that_no_log_has_at_that_index_are_a_violation()
    {
        Tells(S1, WithLearner, index: 1);

        Assert.Equal("a server goes by the latest configuration in its log", Assert.Single(_violations.Found).Promise);
    }

    // Seed 1798819954006 of 'healing'. The server kept the leader's answer while its log caught up with that answer.
    [Fact]
    public void A_joining_server_may_keep_the_members_that_the_leader_named_to_it()
    {
        JoinsAndReplaysFirstEntry(answerer: Standing.Leads);

        Tells(Joiner, Two, index: 1);

        Assert.Empty(_violations.Found);
    }

    [Fact]
    public void A_joining_server_must_not_pass_on_earlier_members_that_no_leader_named_to_it()
    {
        JoinsAndReplaysFirstEntry(answerer: Standing.KnowsCluster);

        Tells(Joiner, Two, index: 1);

        Assert.Equal("a server goes by the latest configuration in its log", Assert.Single(_violations.Found).Promise);
    }

    private static MessageHeader HeaderOf(ServerId server) =>
        new(new ClusterId("simulated"), new GroupName("raft"), server, new Term(2));

    private void JoinsAndReplaysFirstEntry(Standing answerer)
    {
        _checks.AddServer(Joiner);
        _checks.OnJoinAnswer(Joiner.Value, new JoinAnswer(HeaderOf(S1), answerer, new LogIndex(1), Two));
        Writes(Joiner, Entry(1, term: 1, Two));
    }

    private void Writes(ServerId server, params LogEntry[] entries)
    {
        foreach (var entry in entries)
        {
            var (ticket, slice) = (new WriteTicket(entry.Index.Value), LogSlice.Of(entry));
            _checks.OnGiven(entry.Term, slice);
            _checks.OnWrite(server, new WriteLog(ticket, new HardState(entry.Term, Vote: null), slice));
            _checks.OnWritten(server, new LogWritten(ticket));
        }
    }

    private void Tells(ServerId server, Configuration members, long index)
    {
        var addresses = members.Servers.Select(member => new MemberAddress(member.Id, member.Address) { Role = member.Role });
        _checks.OnView(server, new ClusterView(new Term(2), Leader: null, [.. addresses]) { MembersIndex = new LogIndex(index) });
        _checks.OnPeerMessage(server, S2, new PreVoteReply(HeaderOf(server), new Term(3), Granted: false));
    }

    private static LogEntry Entry(long index, long term, Configuration members) => LogEntry.Create(
        new EntryId(new Term(term), new LogIndex(index)), EntryKind.Configuration, ConfigurationCodec.Encode(members));
}
