using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Server.Healing;
using RaftAkka.Server.Leadership;
using RaftAkka.Server.Membership;
using RaftAkka.Server.Reads;
using RaftAkka.Server.State;
using RaftAkka.Server.StateMachine;
using RaftAkka.Snapshots;

namespace RaftAkka.Tests.Server.Cast;

/// <summary>A leader's parts on top of a <see cref="ServerFixture"/>. No follower has answered yet.</summary>
internal sealed class LeaderFixture
{
    private readonly ServerFixture _sam;
    private readonly LogWriter _log;

    public LeaderFixture(ServerFixture sam)
    {
        _sam = sam;
        var (server, members) = (sam.Server, sam.Members);
        var log = _log = new LogWriter(server, members);
        Applier = new Applier(server, new WaitingReads(server));
        Keeper = new SnapshotKeeper(server, members, log, Applier, new OwnReplica(server, Applier));
        Followers = new Followers(members, Last, server.Now, server.Settings.ElectionTimeoutMin);
        Installs = new SnapshotInstalls(server, Keeper);
        Proposals = new ProposalQueue(server, new DiskMonitor(server), Applier.Awaited);

        Replicator = new Replicator(server, members, log, Followers, Installs, new ReadIndexRounds());
        Readiness = new VoterReadiness(server, members, Followers, Applier, () => Fitness.Full);
        Changes = new MembershipChanges(server, members, Replicator, Followers, Readiness);
    }

    public Applier Applier { get; }
    public SnapshotKeeper Keeper { get; }
    public Followers Followers { get; }
    public SnapshotInstalls Installs { get; }
    public Replicator Replicator { get; }

    public ProposalQueue Proposals { get; }
    public VoterReadiness Readiness { get; }
    public MembershipChanges Changes { get; }

    private LogIndex Last => _sam.Server.State.Log.Last.Index;

    public MessageHeader HeaderOf(ServerId peer) => _sam.Server.Header with { Sender = peer };

    public PeerProgress ProgressOf(ServerId peer)
    {
        Assert.True(Followers.TryFind(peer, out var follower));
        return follower;
    }

    public RepairStream RepairOf(PeerProgress to) =>
        new(_sam.Server, Applier, Keeper, Proposals, to, Installs.OfferTo(to));

    /// <summary>A follower accepts the whole log, and reports on itself.</summary>
    public void Hears(ServerId peer, Func<AppendAccepted, AppendAccepted>? change = null)
    {
        var follower = ProgressOf(peer);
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

    /// <summary>Appends, commits and applies the queued proposals.</summary>
    public LogSlice CommitsProposals()
    {
        if (Proposals.NextIndex == Last.Next) return LogSlice.Empty;

        var entries = Proposals.Take();
        _log.Append(entries);
        _sam.Server.State.Commit(Last);
        Applies();
        return entries;
    }

    public void CommitsEntry()
    {
        Proposals.Add(new Proposal(_sam.Cora, Batch: 0, EntryKind.NoOp, default));
        CommitsProposals();
    }

    public void TakesSnapshot(StoredSnapshot snapshot)
    {
        Keeper.Take();
        _sam.Machine.Hears<CaptureSnapshot>();
        Keeper.OnWritten(new SnapshotWritten(snapshot), needed: []);
    }

    /// <summary>A comparison ends with this verdict on the leader's own state.</summary>
    public void GetsVerdict(ReplicaState state)
    {
        var ask = new AskDigest(_sam.Server.Header, Round: 1000, _sam.Server.State.CommitIndex);
        Keeper.Replica.OnAsk(ask);
        Keeper.Replica.OnComputed(new DigestComputed(ask, new Digest { Hash = "a" }));
        Keeper.Replica.OnVerdict(new DigestVerdict(ask.Header, ask.Round, state, "", IsConfirmed: false));
    }
}
