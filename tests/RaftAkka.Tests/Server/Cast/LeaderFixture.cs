using RaftAkka.Machine;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>A leader's parts on top of a <see cref="ServerFixture"/>. No follower has answered yet.</summary>
internal sealed class LeaderFixture
{
    private readonly ServerFixture _sam;

    public LeaderFixture(ServerFixture sam)
    {
        _sam = sam;
        var (server, members) = (sam.Server, sam.Members);
        var log = new LogWriter(server, members);
        Applier = new Applier(server, new WaitingReads(server));
        Keeper = new SnapshotKeeper(server, members, log, Applier, new OwnReplica(server, Applier));
        Followers = new Followers(members, Last, server.Now, server.Settings.ElectionTimeoutMin);
        Installs = new SnapshotInstalls(server, Keeper);
        Proposals = new ProposalQueue(server, new DiskMonitor(server), Applier.Awaited);

        Replicator = new Replicator(server, members, log, Followers, Installs, new ReadIndexRounds());
        var readiness = new VoterReadiness(server, members, Followers, Applier, () => Fitness.Full);
        Changes = new MembershipChanges(server, members, Replicator, Followers, readiness);
    }

    public Applier Applier { get; }
    public SnapshotKeeper Keeper { get; }
    public Followers Followers { get; }
    public SnapshotInstalls Installs { get; }
    public Replicator Replicator { get; }

    public ProposalQueue Proposals { get; }
    public MembershipChanges Changes { get; }

    private LogIndex Last => _sam.Server.State.Log.Last.Index;

    public MessageHeader HeaderOf(ServerId peer) => _sam.Server.Header with { Sender = peer };

    /// <summary>A follower accepts the whole log, and reports on itself.</summary>
    public void Hears(ServerId peer, Func<AppendAccepted, AppendAccepted>? change = null)
    {
        Assert.True(Followers.TryFind(peer, out var follower));
        var report = new AppendAccepted(HeaderOf(peer), Last, ReadRound.None);
        follower.Report = change?.Invoke(report) ?? report;
        follower.OnHeard(_sam.MonotonicClock);
        follower.OnAccepted(Last);
    }

    /// <summary>The machine applies all committed entries.</summary>
    public void Applies()
    {
        Applier.Dispatch();
        var last = _sam.Machine.Hears<ApplyEntries>().Entries.Last.Index;
        Keeper.OnApplied(Applier.OnApplied(new Applied(last)));
    }
}
