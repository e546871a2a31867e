using Akka.Event;
using RaftAkka.Hosting.Systems;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// A team that has left a managed database may not notice that it has also left its backups.
/// </summary>
internal static class MissingBackups
{
    /// <summary>Warns if this node hosts a journal without backups. Call it once.</summary>
    public static void Warn(IRaftServer? journal, ILoggingAdapter log)
    {
        if (journal is HostedGroup { Settings.BackupTarget: null })
            log.Warning(
                LogId.BackupsOff,
                "This cluster takes no backups, so the loss of all volumes would lose its journal. Set "
                + "{0}.backup.target, or the option BackupTarget, to a folder that all servers share, or to "
                + "s3://bucket/prefix.", ClusterPlan.Section);
    }
}
