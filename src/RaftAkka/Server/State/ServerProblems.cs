using RaftAkka.Protocol;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Server.State;

/// <summary>The problems in a server's status: sentences for the operator, each with what to do.</summary>
internal static class ServerProblems
{
    public const string Removed =
        "It was removed from the cluster. Stop it. Its data can be deleted.";

    public const string MachineIsPaused =
        "It applies no entries until flushes and compaction have reduced the backlog of its storage. It "
        + "stores entries and votes, and leaves reads to the other servers.";

    private const string ByHand = "Unless it heals by itself, remove it, and add it under a new server id with an empty directory.";

    public static string DiskIsSlow(string slowness) =>
        $"Its disk is {slowness}. Writes that need this server wait for it. Check the disk, and what else writes to it.";

    public static string FollowerIsSilent(ServerId follower, TimeSpan silence) =>
        $"{follower} has not answered the leader for {silence.TotalSeconds:0} s. Check that it runs, and what it "
        + "reports itself.";

    public static string SilentVoterStillCounts(ServerId voter) =>
        $"{voter} is silent, but still counts as a voter. If its machine is gone for good, or was replaced "
        + $"under another address, run 'raftakka member remove {voter}'.";

    // A status has only the sentences of its problems, and all releases begin these two with the same words.
    public static bool ReportsSilenceOf(string follower, string problem) =>
        problem.StartsWith($"{follower} has not answered the leader for ", StringComparison.Ordinal);

    public static bool AdvisesRemovalOf(string voter, string problem) =>
        problem.StartsWith($"{voter} is silent, but still counts as a voter.", StringComparison.Ordinal);

    public static string FollowerIsStuck(ServerId follower, long lacks, TimeSpan time) =>
        $"{follower} is stuck: it answers, but has stored nothing for {time.TotalSeconds:0} s or more, and lacks "
        + $"{lacks} entries. Check its disk, and whether large packets reach it (MTU).";

    public static string FollowerIsBehind(ServerId follower, long lacks, int? snapshotPercent) =>
        $"{follower} is catching up: it {(snapshotPercent is { } part ? $"has {part} % of a snapshot" : $"lacks {lacks} entries")}. "
        + "If this lasts, check the speed of its link and its disk.";

    public static string MachineHangs(TimeSpan timeout) =>
        $"Its state machine hangs or is slow: it has applied nothing for {timeout.TotalSeconds} s, although entries are waiting. "
        + "If it leads, a server whose state machine works takes over. Check what the commands and queries do.";

    public static string StorageIsBehind(StorageBacklog backlog) =>
        $"Its storage is behind: {backlog.Facts}, which is a backlog of {backlog.Percent} %. This ends by "
        + "itself when the disk catches up. If it lasts, check the speed and the free space of its disk, and "
        + "its CPU, or write less.";

    public static string WritesAreSlowed(ServerBacklog cause, long bytesPerSecond) =>
        $"It slows writes to {bytesPerSecond / 1024} KiB a second, because the storage of {cause.Server} has "
        + $"a backlog of {cause.Percent} %. Reads continue. See what {cause.Server} reports of its storage.";

    public static string MachineIsSuspended(string reason) =>
        $"Its state machine is suspended: {reason} Until then, the server stores entries and votes, but applies nothing and "
        + "answers no queries. Its data is intact.";

    public static string IsOutvoted(ServerId server, LogIndex index, string difference) =>
        $"The state of {server} has diverged: at index {index} it {difference}, and was outvoted. The server "
        + "stores entries and votes, but neither answers nor leads, and its log grows. Look for the cause in "
        + $"its memory and in the state machine, and run 'raftakka repair {server}'.";

    public static string StateDiffers(ServerId server, LogIndex index, string difference) =>
        $"The state of {server} has diverged: at index {index} it {difference}. The digests do not prove which "
        + "state is right, so the server keeps answering. Check that the state machine is deterministic and "
        + "that its snapshots are complete, and run 'raftakka verify'.";

    public static string SnapshotFailed(string facts) =>
        $"Its last snapshot failed, so its log is not compacted: {facts.TrimEnd('.')}. "
        + "'raftakka snapshot' tries again.";

    public static string DiskIsRefused(ServerId by) =>
        $"{by} knows this server with another disk: its data directory was lost or replaced, so it is no longer part "
        + "of the cluster. Restore the old directory if you can. " + ByHand;

    public static string IsRolledBack(ServerId by) =>
        $"According to {by}, this server's disk has lost acknowledged entries or votes: the disk was reset to an earlier "
        + "state, or two processes run on clones of it. Its votes and acknowledgements do not count. " + ByHand;

    public static string IsContradicted(ServerId leader, Term term, LogIndex committed) =>
        $"It holds committed writes that the leader {leader} of term {term} contradicts, so it ignores that leader. Keep its "
        + $"disk: it may have the only copy of writes up to entry {committed}. Stop it, and clone its data directory before it "
        + "starts again, because a start lets the leader overwrite them. Check whether the other servers' disks were reset to "
        + "an earlier state.";

    public static string LogInDoubt(Term term) =>
        $"Its log is doubtful: a start found signs of an interrupted write or of damage, so acknowledged entries up to term {term} "
        + "may be missing. Until a leader has brought it up to date, an election may need more than a majority. Start all voters.";

    public static string ElectionWaits(IEnumerable<ServerId> doubtful, IEnumerable<ServerId> missing) =>
        $"The election waits for the votes of {string.Join(", ", missing)}, which may have acknowledged writes that the "
        + $"doubtful logs of {string.Join(", ", doubtful)} have lost. Start or reconnect these voters. If they are gone for good, "
        + "or their logs are damaged, stop each doubtful server, run 'raftakka recover --end-doubt --data DIR', and start it: "
        + "this gives up any such writes.";

    public static string MemberIsRolledBack(ServerId member) =>
        $"The disk of {member} has lost acknowledged entries, so {member} does not count, and one more failure may cost "
        + "the majority. " + ByHand;

    public static string FailuresLeft(int failures) =>
        $"The cluster is not at full strength. It can take {failures} more {(failures == 1 ? "failure" : "failures")}.";

    public static string MemberHasCopy(ServerId member, string address) =>
        $"A process at {address} has the id and the disk of {member}, but not its address, so its messages are ignored. "
        + $"If it runs on a clone of that disk, stop it. If you have moved {member} there, run 'raftakka member update'.";

    public static string IsRemoved(ServerId by) =>
        $"It was removed from the cluster, according to {by}. Stop it. Its data can be deleted.";

    public static string IsSucceeded(ServerId successor) =>
        $"Its id was removed, but its successor {successor} was made a member at its address. Keep it "
        + "running while 'raftakka member list' shows that address: with healing on, it asks the leader for "
        + "that place.";

    public static string IsRemovedWithMajority(ServerId by) =>
        $"It was removed from the cluster, according to {by}, together with most voters that it knows, as after "
        + "'raftakka recover'. It takes no more writes. Keep its data: it may hold acknowledged writes that the "
        + $"cluster of {by} lacks. Stop the servers of the side that you do not want, and restart the others.";

    public static string SecondClusterHasRun(ServerId leader) =>
        $"The server {leader} has led a second cluster beside this one, as an old majority can after "
        + "'raftakka recover'. It was told to stop. Its servers may hold acknowledged writes that this cluster "
        + "lacks: stop them, and keep their data. This report ends after a day, or with a restart.";

    public static string SecondClusterRuns(ServerId leader) =>
        $"The server {leader} leads a second cluster with this founding id, and counts this server as its member. An "
        + "old majority that has returned after 'raftakka recover' is told to stop. Otherwise both take writes: check "
        + "whether this server's disk was reset to an earlier state. Stop the side that you do not want, and keep its "
        + "data. This report ends after a day, or with a restart.";

    public static string IsRefusedByFew(IEnumerable<ServerId> voters) =>
        $"Refused by {string.Join(", ", voters)}, which means that it was removed, or that its disk was lost or replaced. It "
        + "continues, because a majority of the voters has not confirmed this. Run 'raftakka member list', and check their logs.";

    public static string AwaitsBootstrap(IEnumerable<ServerId> missing) =>
        $"Waiting to bootstrap: no agreement from {string.Join(", ", missing)} yet. "
        + "Start all servers of the new cluster, and check the members' addresses on both sides.";
}
