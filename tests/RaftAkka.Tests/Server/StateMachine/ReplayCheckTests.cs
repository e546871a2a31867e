using RaftAkka.Digests;
using RaftAkka.Machine;
using RaftAkka.Server.Messages;
using RaftAkka.Snapshots;
using RaftAkka.Tests.Server.Cast;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.StateMachine;

/// <summary>Sam catches up with Ann, whose entry 4 is the digest of the state after entry 2.</summary>
public sealed class ReplayCheckTests : ServerStory
{
    private const long LoggedResult = 7;

    private static readonly Digest Logged = new() { Format = new('a', 32), Hash = new('b', 32) };
    private static readonly Digest Other = Logged with { Hash = new('c', 32) };

    public ReplayCheckTests() => Features = new MachineFeatures(new Tally());

    [Fact]
    public void An_equal_state_lets_the_replay_continue()
    {
        var check = ReachesDigest();
        AddResult(Features!.Results, LoggedResult + 1);   // The state shows that this has had no effect.

        Machine.Says(new DigestComputed(check.Ask, Logged));

        Assert.Equal(At(4), MachineApplies().Entries.Last.Index);
    }

    [Fact]
    public void An_unchecked_state_reaches_no_reader_and_no_snapshot()
    {
        ReachesDigest();

        Cora.Reads(batch: 7, ReadConsistency.Stale);
        Clem.Says(new TakeSnapshot(Cluster, Group));
        Observer.Says(new SaveState());
        Wait(100);

        Assert.Equal((7, RefusalReason.Busy), Refusal(Cora.Hears<ProposalRefused>()));
        Assert.Contains("replaying", Clem.Hears<SnapshotTaken>().Problem, StringComparison.Ordinal);
        Machine.HearsNothing();
    }

    [Fact]
    public void Another_state_suspends_the_machine_and_leaves_no_mark_on_the_disk()
    {
        var check = ReachesDigest();

        Machine.Says(new DigestComputed(check.Ask, Other));

        Machine.Hears<SuspendMachine>();
        Machine.HearsNothing();
        Assert.Empty(Snapshots.HearsAll().OfType<MarkOutvoted>());
        Assert.Contains(Status().Problems, problem => problem.Contains(
            "accept-replay-through = 2", StringComparison.Ordinal));
    }

    [Theory, InlineData(1, false), InlineData(2, true)]
    public void An_operator_accepts_another_state_only_up_to_an_index(int through, bool isAccepted)
    {
        Settings = Settings with { AcceptReplayThrough = through };
        var check = ReachesDigest();

        Machine.Says(new DigestComputed(check.Ask, Other));

        Assert.IsType(isAccepted ? typeof(CaptureSnapshot) : typeof(SuspendMachine), Machine.HearsAll()[0]);
    }

    [Theory, InlineData(LoggedResult, typeof(ApplyEntries)), InlineData(8, typeof(SuspendMachine))]
    public void The_results_decide_if_the_states_cannot_be_compared(long result, Type next)
    {
        var check = ReachesDigest();
        AddResult(Features!.Results, result);

        Machine.Says(new DigestComputed(check.Ask, Digest.None("it has another class")));

        Assert.IsType(next, Assert.Single(Machine.HearsAll()));
    }

    [Fact]
    public void A_digest_of_a_state_that_the_server_has_reached_is_not_checked()
    {
        FollowsFrom(Snapshot(2, 5), term: 5, @base: Id(2, 5), log: []);

        Ann.Appends(term: 5, Id(2, 5), LogSlice.Of([Entry(3, 5, "put"), DigestEntry()]), commit: 4);

        Assert.Equal(At(4), MachineApplies().Entries.Last.Index);
        Machine.HearsNothing();
    }

    [Fact]
    public void A_restarted_server_that_catches_up_waits_for_the_digests_of_earlier_terms()
    {
        Follows(term: 5, log: [5]);

        Ann.Appends(term: 6, Id(1, 5), Entries(2, 5, 5), commit: 5);
        Machine.HearsNothing();
        Ann.Appends(term: 6, Id(3, 5), LogSlice.Of([DigestEntry(), Entry(5, 6, "put")]), commit: 5);

        Machine.Hears<EndPolls>();
        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
        Machine.Hears<CaptureDigest>();
    }

    private static void AddResult(ResultHashes results, long result) =>
        results.Add(new CommittedCommand { Index = At(2) }, result, typeof(long));

    private static LogEntry DigestEntry()
    {
        var results = new ResultHashes();
        AddResult(results, LoggedResult);
        var digest = new LoggedDigest(Id(2, 5), Logged.Format, Logged.Hash, [.. results.Through(At(2))]);
        return LogEntry.Create(Id(4, 5), EntryKind.Digest, digest.Encode());
    }

    private CaptureDigest ReachesDigest()
    {
        FollowsAnn(term: 5, log: [5, 5, 5]);
        Ann.Appends(term: 5, Id(3, 5), LogSlice.Of([DigestEntry()]), commit: 4);
        Machine.Hears<EndPolls>();
        Assert.Equal(At(2), MachineApplies().Entries.Last.Index);
        var check = Machine.Hears<CaptureDigest>();
        Machine.HearsNothing();
        return check;
    }
}
