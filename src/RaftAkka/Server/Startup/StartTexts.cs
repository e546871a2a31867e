using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Server.Startup;

/// <summary>What a server without a cluster waits for, as sentences for the operator.</summary>
internal static class StartTexts
{
    public const string WaitsForAllServers =
        "It belongs to no cluster, and has found none. If this is a new cluster, start all of its servers, "
        + "which then bootstrap it.";

    public const string AwaitsFounders =
        "It has restored a backup, and bootstraps the cluster once the others answer with empty directories.";

    public const string JoinsWithData =
        "It has data without members, and raft.join = on, so it waits for a leader. If you have restored a "
        + "file with --cluster on all servers, stop them all, and start them once with raft.join = off.";

    // For an application, one command initializes both of its groups.
    public static string InitCommandOf(RaftNodeSettings own) =>
        $"raftakka init --cluster {own.Cluster} --seed {own.OwnAddress}"
        + (own is { Founder: FounderKind.Servers, Group.Value: not "raft" } ? $" --group {own.Group}" : "");

    public static string WaitsForInit(string command) =>
        "It belongs to no cluster, and has found none. If its cluster has run before, mount the volumes, or "
        + $"restore a backup. If this is a new cluster, start all of its servers, and run '{command}' once.";

    public static string AreUnknown(string? failure) =>
        "It bootstraps no cluster until it knows that its backup target has no "
        + $"backups of an earlier one. {failure ?? "The target has not answered yet."}";

    public static string AreNotRestored(RaftNodeSettings settings) =>
        $"Its data directory is empty, but {settings.BackupTarget} has backups, so it bootstraps no new "
        + "cluster, which would lack their data. If a volume is not mounted, mount it. If all servers have "
        + "lost their data, "
        + (settings.Joins ? "" : "set backup.restore = latest beside backup.target, or ")
        + "stop one server, and run "
        + $"'{RestoreCommand.For(settings)}' for it. To begin an empty cluster, give it another target.";

    public static string KeepsItsData(RaftNodeSettings settings) =>
        $"backup.restore is {settings.BackupRestore}, but {settings.DataDirectory} has data, so the server "
        + "continues with that, and restores nothing. To go back there, stop all servers, and move "
        + "their data directories away. If the restore is done, set backup.restore = latest.";

    public static string AreForeign(string target, ClusterId source, RaftNodeSettings settings) =>
        $"{target} has the backups of cluster {source}, but this server is of cluster {settings.Cluster}, so "
        + "it restores nothing, and bootstraps no cluster. For a new cluster, set a backup.target of its "
        + $"own. For a rehearsal or a clone with the data of {source}, set backup.source-cluster = {source}. "
        + $"To replace that cluster, set cluster-id = {source}.";

    public static string HasOtherData(string target) =>
        $"It bootstraps no cluster beside the backups in {target}, because its data was not restored from "
        + "there. If it is a restored file, give the cluster another target. If it is a part of what a "
        + "restored server has sent, start that server, or empty this directory and restore again.";

    public static string AreMissing(string target) =>
        $"backup.restore is set, but {target} has no backups of this group, so there is nothing to restore. "
        + "Unless this is the first start, stop all servers, and check the target.";

    public static string AreRequired(string target, GroupName group) =>
        Failed($"{target} has no restorable backup of group {group}. Check the target.");

    public static string AwaitAllServers(string target) =>
        "Its data directory is empty. Once all servers answer with empty directories, the one with the first "
        + $"id restores the backups in {target}. Its log tells how that goes.";

    public static string Restores(string target, TimeSpan watch) =>
        $"All servers have empty data directories, and it is restoring the backups in {target}. That takes "
        + $"at least {Math.Ceiling(watch.TotalSeconds)} s, in which no cluster may write there.";

    public static string Failed(string failure) =>
        $"It could not restore the backups, and bootstraps no cluster without them. {failure}";

    public static string Of(Exception failure) => failure is UnusableBackupException
        ? $"{failure.Message} The setting backup.restore takes positions, too, in quotes."
        : failure.Message;

    public static string IsStillWritten(string target) =>
        $"A cluster has written to {target} during the restore, so it may still run. Let this server reach "
        + "that cluster, or stop it. For a rehearsal, set another cluster-id, and backup.source-cluster to "
        + "the present one.";

    public static string Tells(string target, string? failure) => failure is null
        ? $"It has restored a backup, and notes that in {target} before it bootstraps the cluster."
        : $"It has restored a backup, but could not note that in {target}. {failure} It keeps trying, and "
            + "bootstraps no cluster until then, because after a second loss, a restore of latest would "
            + "bring back all that this one has undone. Let this server write there. To do without that "
            + "target, give all servers another backup.target, and restart them.";

    public static string IsUntold(string target, string failure) =>
        $"It could not note its restore in {target}. {failure} The restore has undone no write, so it "
        + "bootstraps the cluster anyway. Until this cluster has stored a backup there, a restore of latest "
        + "gives the old cluster's last state.";

    public static string OldClusterRuns(string address) =>
        $"It has a restored backup, but {address} still runs the cluster of those backups, so it takes no "
        + "part. To replace that cluster by the backup, stop all servers, move the data directories of the "
        + "others away, and start all again. To join that cluster, empty this server's directory.";
}
