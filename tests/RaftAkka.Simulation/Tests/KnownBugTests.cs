using RaftAkka.Simulation.Breaks;
using RaftAkka.Simulation.Cli;
using RaftAkka.Simulation.Operating;
using RaftAkka.Simulation.Restoring;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Runs;
using Xunit.Abstractions;

namespace RaftAkka.Simulation.Tests;

/// <summary>The simulator finds each bug that <c>--break</c> plants.</summary>
public sealed class KnownBugTests(ITestOutputHelper testOutput)
{
    private const ulong SeedsToCatchIn = 200;

    // Where the search for a rare bug begins. An outdated seed only costs time, and the test's output
    // then names a better one.
    private static readonly Dictionary<string, ulong> LikelySeeds = new()
    {
        ["backup-of-uncommitted"] = 14,   // At seed 3, it first breaks another promise of the backups.
        ["backup-status-trusts-last-piece"] = 6,
        ["backup-stop-leaves-log"] = 2,
        ["backup-without-quorum"] = 3,
        ["client-keeps-term"] = 30,
        ["commit-old-term"] = 3,
        ["commit-with-one-majority"] = 11,
        ["compact-before-durable"] = 5,
        ["compaction-eats-delete"] = 13,
        ["contradiction-untold"] = 6,
        ["copy-names-original"] = 3,
        ["fast-ticks"] = 3,
        ["hung-leader-stays"] = 61,
        ["init-ignores-heartbeats"] = 5,
        ["install-goes-backwards"] = 7,
        ["learner-counts"] = 11,
        ["old-majority-continues"] = 4,
        ["read-fells-leader"] = 24,
        ["read-index-too-early"] = 125,
        ["read-without-quorum"] = 58,
        ["removed-server-campaigns"] = 171,
        ["repairs-foreign-data"] = 3,
        ["restore-by-clock"] = 2,
        ["restore-untold"] = 9,
        ["restores-other-cluster"] = 6,
        ["revision-used-twice"] = 9,
        ["session-by-index"] = 13,
        ["skip-prev-check"] = 65,
        ["slow-messages-lost"] = 5,
        ["stale-ticket"] = 19,
        ["status-counts-all-voters"] = 8,
        ["stop-leaves-no-proof"] = 4,
        ["store-ignores-limit"] = 5,
        ["twin-counts"] = 13,
        ["two-changes-at-once"] = 4,
        ["watch-skips-after-install"] = 12,
        ["wiped-disk-votes"] = 88,
        ["witness-of-any-term"] = 30,
    };

    // A bug of the store, or one that the operator meets, has to break the promise that it is meant to test.
    private static readonly Dictionary<string, string> Promises = new()
    {
        ["backup-of-uncommitted"] = BackupChecks.OnlyCommitted,
        ["backup-status-trusts-last-piece"] = BackupOperations.StatusIsTrue,
        ["backup-stop-leaves-log"] = BackupOperations.StopLosesNothing,
        ["backup-without-quorum"] = BackupChecks.NothingMissing,
        ["compaction-eats-delete"] = ModeledStore.WatchGuarantees,
        ["compare-sees-own-writes"] = ModeledStore.MatchesModel,
        ["contradiction-untold"] = OperatorPromises.ContradictionIsNamed,
        ["copy-names-original"] = OperatorPromises.CopyIsApart,
        ["empty-server-hides-others"] = OperatorPromises.NobodyIsHidden,
        ["fast-ticks"] = LeaseHolders.NeverEarly,
        ["init-ignores-heartbeats"] = OperatorPromises.NoTwin,
        ["lease-expires-early"] = ModeledStore.MatchesModel,
        ["old-majority-continues"] = OperatorPromises.SplitEnds,
        ["read-fells-leader"] = OperatorPromises.RepairIsHarmless,
        ["repairs-foreign-data"] = OperatorPromises.ForeignDataStays,
        ["restore-by-clock"] = MomentChecks.Warns,
        ["restore-untold"] = RestorePromises.StaysUndone,
        ["restores-other-cluster"] = RestorePromises.OnlyWhatWasMeant,
        ["revision-used-twice"] = ModeledStore.MatchesModel,
        ["status-counts-all-voters"] = OperatorPromises.ToleranceIsTrue,
        ["store-ignores-limit"] = ModeledStore.MatchesModel,
        ["tokens-repeat"] = Disaster.TokensNeverRepeat,
        ["watch-skips-after-install"] = ModeledStore.WatchGuarantees,
        ["witness-of-any-term"] = "linearizability",
    };

    public static TheoryData<string> Bugs => [.. AllBreaks.Names.Union(Promises.Keys)];

    [Theory, MemberData(nameof(Bugs))]
    [Needs(Need.LongRun)]
    public void Every_known_bug_is_caught_within_two_hundred_seeds(string bug)
    {
        var likely = LikelySeeds.GetValueOrDefault(bug, 1ul);
        Assert.InRange(likely, 1ul, SeedsToCatchIn);

        var caught = FirstToCatch(bug, likely, SeedsToCatchIn)
            ?? (likely > 1 ? FirstToCatch(bug, 1, likely - 1) : null);

        Assert.NotNull(caught);
        testOutput.WriteLine($"Seed {caught.Seed} catches {bug}.");
        if (Promises.TryGetValue(bug, out var promise)) Assert.Equal(promise, caught.Violations[0].Promise);
    }

    // A second worker would mostly run a seed that is no longer needed.
    private static RunResult? FirstToCatch(string bug, ulong first, ulong last)
    {
        var settings = SimulatorArguments.Parse(["--break", bug]).Run;
        var campaign = new Campaign(settings, first, last) { Workers = 1 };
        campaign.Run();
        return campaign.Broken is [var broken, ..] ? broken : null;
    }
}
