using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Server.State;

/// <summary>The backups, as the server sees them. No call waits for the target.</summary>
internal interface ILogArchive
{
    /// <summary>The last entry that the target is known to have.</summary>
    LogIndex StoredThrough { get; }

    /// <summary>How long a compaction or a purge waits for the target.</summary>
    TimeSpan WaitMax { get; }

    /// <summary>Makes a leader store its log now, and any other server look at the target.</summary>
    void Hurry();

    /// <summary>Handles an <see cref="OrderFullBackup"/> on the leader.</summary>
    FullBackupProgress Order(long id);

    /// <summary>
    /// Call while a purge has to delete the snapshots before an entry. A full backup that reads one of them
    /// stops pausing, and is given up after <see cref="WaitMax"/>.
    /// </summary>
    /// <returns>Whether there is such a backup.</returns>
    bool RecallSnapshotBefore(LogIndex newest);
}
