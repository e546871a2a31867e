using RaftAkka.Client;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// A temporary copy of a restored directory in which no server has run yet. Starting a server in the original
/// would form a one-server cluster, which the other restored servers could never join.
/// </summary>
internal sealed class RestoredBackup : IDisposable
{
    private readonly DirectoryInfo _copy = ScratchFolder.Create("raftakka-journal-");

    public string CopyPath => _copy.FullName;

    public static bool IsIn(DataReport data) =>
        data is { JournalEnd: not null, Members: null, Snapshots: [_] }
        && (data.Last == data.Base || HasOnlyPause(data));

    /// <summary>
    /// Wraps a client of the copy so that it rejects writes, which would be lost with the copy.
    /// </summary>
    public static IRaftClient ReadOnly(IRaftClient raft, string directory) => new Reader(raft, directory);

    /// <summary>Restores the directory's snapshot into the copy, for an embedded server to run on.</summary>
    public void CopyFrom(DataReport data) => Restoration.Run(
        Path.Combine(data.Directory, SnapshotFileNames.Directory, data.Snapshots[0].Name), CopyPath,
        new ClusterId($"{Guid.NewGuid():N}"), new ServerId(GroupPlan.EmbeddedId),
        choices: RestoreChoices.Unchanged);

    public void Dispose() => _copy.Delete(recursive: true);

    // Whether the only log entry after the snapshot is the pause that the restore appended. A backup file
    // that was restored under a new name has no restore note, and is always paused.
    private static bool HasOnlyPause(DataReport data)
    {
        using var snapshots =
            ReadOnlyDisk.Unlocked(Path.Combine(data.Directory, SnapshotFileNames.Directory));
        return data.Last.Index == data.Base.Index.Next
            && RestoreNote.Find(snapshots) is null or { AppendsOnlyPause: true };
    }

    private sealed class Reader(IRaftClient raft, string directory) : IRaftClient
    {
        public Task<ReadOnlyMemory<byte>> ExecuteAsync(
            ReadOnlyMemory<byte> command, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            throw ToolException.Usage(
                $"The directory {directory} has a restored backup, which can only be read until a server "
                + "has run there. Nothing was changed. Start its server once, and repeat the command.");

        public Task<ReadOnlyMemory<byte>> QueryAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout = null,
            CancellationToken cancellationToken = default) =>
            raft.QueryAsync(query, consistency, timeout, cancellationToken);

        public Task<ReadOnlyMemory<byte>> LongPollAsync(
            ReadOnlyMemory<byte> query, ReadConsistency consistency = ReadConsistency.Linearizable,
            CancellationToken cancellationToken = default) =>
            raft.LongPollAsync(query, consistency, cancellationToken);
    }
}
