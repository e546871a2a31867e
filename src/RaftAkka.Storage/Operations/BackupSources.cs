using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>Tells which cluster wrote a history. Only the header of a full backup has its name.</summary>
internal sealed class BackupSources(IBackupTarget target)
{
    private readonly List<(FullBackupName Full, string Facts)> _failures = [];

    /// <summary>Each failed read so far, in sentences.</summary>
    public IEnumerable<string> Failures =>
        _failures.Select(failure => $"The object {failure.Full} could not be read. {failure.Facts}");

    /// <returns>Null if no full backup of the history has a readable header.</returns>
    public ClusterId? Of(BackupHistory history) =>
        history.FullBackups.Reverse().Select(ClusterIn).FirstOrDefault(cluster => cluster is not null);

    public bool HasFailedIn(BackupHistory history) =>
        _failures.Exists(failure => history.FullBackups.Contains(failure.Full));

    private ClusterId? ClusterIn(FullBackupName full)
    {
        try
        {
            using var content = target.Open(full.Path, CancellationToken.None);
            var start = new byte[SnapshotFileHeader.FixedBytes];
            content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            return SnapshotFileHeader.ClusterIn(start);
        }
        catch (BackupTargetException failure)
        {
            // A backup may expire after the listing.
            if (!failure.IsNotFound) _failures.Add((full, failure.Message));
            return null;
        }
    }
}
