using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Faults;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>The known bugs, by their names on the command line.</summary>
internal static class AllBreaks
{
    private static readonly SortedDictionary<string, Func<Breakage>> ByName = new(StringComparer.Ordinal)
    {
        ["ack-before-fsync"] = () => new AckBeforeFsync(),
        ["backup-of-uncommitted"] = () => new BackupOfUncommitted(),
        ["backup-status-trusts-last-piece"] = () => new StatusTrustsLastPiece(),
        ["backup-stop-leaves-log"] = () => new StopLeavesLogBehind(),
        ["backup-without-quorum"] = () => new BackupWithoutQuorum(),
        ["bytes-are-silence"] = () => new BytesAreSilence(),
        ["client-keeps-term"] = () => new ClientKeepsTerm(),
        ["compact-before-durable"] = () => new CompactBeforeDurable(),
        ["commit-old-term"] = WrongRules.CommitOldTerm,
        ["commit-with-one-majority"] = WrongRules.CommitWithOneMajority,
        ["commit-unproven"] = WrongRules.CommitUnproven,
        ["compaction-eats-delete"] = WrongStores.CompactionEatsDelete,
        ["compare-sees-own-writes"] = WrongStores.CompareSeesOwnWrites,
        ["contradiction-untold"] = WrongAdvice.ContradictionUntold,
        ["copy-names-original"] = WrongAdvice.CopyNamesOriginal,
        ["cut-log-votes"] = () => new CutLogVotes(),
        ["double-apply"] = () => new DoubleApply(),
        ["empty-server-hides-others"] = WrongAdvice.EmptyServerHidesOthers,
        ["expire-by-own-clock"] = WrongClocks.OwnClock,
        ["expire-by-own-timeout"] = WrongClocks.OwnTimeout,
        ["fast-ticks"] = () => new FastTicks(),
        ["hung-leader-stays"] = () => new HungLeaderStays(),
        ["init-ignores-heartbeats"] = WrongAdvice.InitIgnoresHeartbeats,
        ["install-goes-backwards"] = WrongRules.InstallBackwards,
        ["late-look"] = () => new LateLook(),
        ["learner-counts"] = WrongRules.LearnerCounts,
        ["lease-expires-early"] = WrongStores.LeaseExpiresEarly,
        ["no-directory-sync"] = () => new NoDirectorySync(),
        ["old-majority-continues"] = WrongAdvice.OldMajorityContinues,
        ["query-stops-server"] = () => new QueryStopsServer(),
        ["read-fells-leader"] = WrongAdvice.ReadFellsLeader,
        ["read-index-too-early"] = WrongRules.ReadIndexTooEarly,
        ["read-without-quorum"] = () => new ReadWithoutQuorum(),
        ["removed-server-campaigns"] = WrongRules.RemovedServerCampaigns,
        ["repairs-foreign-data"] = WrongAdvice.RepairsForeignData,
        ["restore-by-clock"] = () => new RestoreByClock(),
        ["restore-untold"] = WrongStarts.RestoreUntold,
        ["restores-other-cluster"] = WrongStarts.RestoresOtherCluster,
        ["revision-used-twice"] = WrongStores.RevisionUsedTwice,
        ["status-counts-all-voters"] = WrongAdvice.StatusCountsAllVoters,
        ["store-ignores-limit"] = WrongStores.MemoryLimitIgnored,
        ["tokens-repeat"] = WrongStores.TokensRepeat,
        ["rolled-back-disk-counts"] = WrongRules.RolledBackDiskCounts,
        ["session-by-index"] = () => new SessionByIndex(),
        ["skip-prev-check"] = WrongRules.SkipPreviousCheck,
        ["slow-messages-lost"] = () => new SlowMessagesLost(),
        ["slow-votes-expire"] = () => new SlowVotesExpire(),
        ["snapshot-without-sessions"] = () => new SnapshotWithoutSessions(),
        ["stale-read"] = () => new StaleRead(),
        ["stale-ticket"] = () => new StaleTicket(),
        ["stop-leaves-no-proof"] = () => new StopLeavesNoProof(),
        ["twin-counts"] = () => new TwinCounts(),
        ["two-changes-at-once"] = WrongRules.TwoChangesAtOnce,
        ["unchecked-appends"] = WrongRules.UncheckedAppends,
        ["unchecked-senders"] = () => new UncheckedSenders(),
        ["vote-not-durable"] = () => new VoteNotDurable(),
        ["vote-twice"] = WrongRules.VoteTwice,
        ["watch-skips-after-install"] = WrongStores.WatchSkipsAfterInstall,
        ["wiped-disk-votes"] = WrongRules.WipedDiskVotes,
        ["witness-of-any-term"] = () => new WitnessOfAnyTerm(),
    };

    // For bugs that rarely show among all other faults.
    private static readonly Dictionary<string, FaultKinds> FaultsByName = new()
    {
        ["rolled-back-disk-counts"] = FaultKinds.Rollback,
        ["cut-log-votes"] = FaultKinds.Tail,
        ["hung-leader-stays"] = FaultKinds.Hang | FaultKinds.Greedy,
        ["stale-ticket"] = FaultKinds.Disk | FaultKinds.Network,
        ["stop-leaves-no-proof"] = FaultKinds.Tail,
    };

    // For bugs that are caught by another workload than the default.
    private static readonly Dictionary<string, string> WorkloadByName = new()
    {
        ["backup-of-uncommitted"] = "backups",
        ["backup-status-trusts-last-piece"] = "backups",
        ["backup-stop-leaves-log"] = "backups",
        ["backup-without-quorum"] = "backups",
        ["bytes-are-silence"] = "slow",
        ["compaction-eats-delete"] = "store",
        ["compare-sees-own-writes"] = "store",
        ["contradiction-untold"] = "operator",
        ["copy-names-original"] = "operator",
        ["empty-server-hides-others"] = "operator",
        ["fast-ticks"] = "store",
        ["init-ignores-heartbeats"] = "operator",
        ["lease-expires-early"] = "store",
        ["old-majority-continues"] = "operator",
        ["read-fells-leader"] = "operator",
        ["repairs-foreign-data"] = "operator",
        ["restore-by-clock"] = "backups",
        ["restore-untold"] = "restores",
        ["restores-other-cluster"] = "restores",
        ["revision-used-twice"] = "store",
        ["slow-messages-lost"] = "slow",
        ["slow-votes-expire"] = "slow",
        ["status-counts-all-voters"] = "operator",
        ["store-ignores-limit"] = "store",
        ["tokens-repeat"] = "store",
        ["watch-skips-after-install"] = "store",
    };

    public static IReadOnlyCollection<string> Names => ByName.Keys;

    /// <summary>The faults that show a bug soon.</summary>
    public static FaultKinds FaultsOf(string name) => FaultsByName.GetValueOrDefault(name, FaultKinds.All);

    public static string WorkloadOf(string name) => WorkloadByName.GetValueOrDefault(name, AllWorkloads.Default);

    public static Breakage Make(string name) => ByName[name]();
}
