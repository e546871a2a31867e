using Akka.Event;
using RaftAkka.Hosting.Plans;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Warns about missing backups, because a team that migrates from a managed database may not notice that it
/// no longer has any.
/// </summary>
internal static class MissingBackups
{
    /// <summary>Warns if this node hosts a journal whose backup target is neither set nor off.</summary>
    public static void Warn(ServerPlan? journal, ILoggingAdapter log)
    {
        if (journal is not null && !journal.Values.Has(EmptyTarget.Key))
            log.Warning(
                LogId.BackupsOff,
                "This cluster takes no backups, so the loss of all volumes would lose its journal. Set "
                + "{0}.backup.target, or the option BackupTarget, to a folder that all servers share, or to "
                + "s3://bucket/prefix. To do without backups, set it to off.", ClusterPlan.Section);
    }
}
