using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>Tells which cluster wrote a history. Only the header of a full backup has its name.</summary>
internal static class BackupSources
{
    /// <returns>Null if no full backup of the history has a readable header.</returns>
    public static ClusterId? Of(
        IBackupTarget target, BackupHistory history, CancellationToken cancellation) =>
        history.FullBackups.Reverse().Select(full => ClusterIn(target, full, cancellation))
            .FirstOrDefault(cluster => cluster is not null);

    private static ClusterId? ClusterIn(
        IBackupTarget target, FullBackupName full, CancellationToken cancellation)
    {
        try
        {
            using var content = target.Open(full.Path, cancellation);
            var start = new byte[SnapshotFileHeader.FixedBytes];
            content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            return SnapshotFileHeader.ClusterIn(start);
        }
        catch (BackupTargetException)
        {
            return null;   // Any other full backup of the history has the same name.
        }
    }
}
