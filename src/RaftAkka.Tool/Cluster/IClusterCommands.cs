using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>
/// The operations that the verbs and the shell need. Each call returns its result, or throws one of the
/// exceptions that <see cref="Failures"/> maps to an exit status.
/// </summary>
internal interface IClusterCommands : IAsyncDisposable
{
    /// <summary>The cluster's name.</summary>
    ClusterId Name { get; }

    /// <summary>Writes a value.</summary>
    /// <returns>The store's revision after the write.</returns>
    Task<long> PutAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, CancellationToken stop);

    /// <summary>Reads a value; null if the key is absent.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision to read; 0 for the current one.</param>
    /// <param name="stop">Cancels the call.</param>
    Task<KeyEntry?> GetAsync(ReadOnlyMemory<byte> key, long revision, CancellationToken stop);

    /// <summary>Deletes a key.</summary>
    /// <returns>The store's revision after the deletion, or null if the key was absent.</returns>
    Task<long?> DeleteAsync(ReadOnlyMemory<byte> key, CancellationToken stop);

    /// <summary>Writes <paramref name="wanted"/> if the key has the value <paramref name="expected"/>.</summary>
    /// <returns>The store's revision after the write, or null if the key has another value or none.</returns>
    Task<long?> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> expected, ReadOnlyMemory<byte> wanted, CancellationToken stop);

    /// <summary>All keys with a prefix, in byte order. Pages are read on demand.</summary>
    IAsyncEnumerable<KeyEntry> ListAsync(ReadOnlyMemory<byte> prefix, CancellationToken stop);

    /// <summary>The entries of a range query, all of one revision. Pages are read on demand.</summary>
    IAsyncEnumerable<KeyEntry> ListAsync(RangeQuery query, int limit, CancellationToken stop);

    /// <summary>The number of keys in a range.</summary>
    Task<long> CountAsync(RangeQuery query, CancellationToken stop);

    /// <summary>Runs a transaction.</summary>
    Task<TransactionResult> TransactAsync(Transaction transaction, CancellationToken stop);

    /// <summary>Drops the history before a revision; null for the current one.</summary>
    /// <returns>The revision.</returns>
    Task<long> CompactAsync(long? revision, CancellationToken stop);

    /// <summary>The current revision, if the cluster answers in time.</summary>
    /// <param name="keys">Keys that the caller may read.</param>
    /// <param name="stop">Cancels the call.</param>
    Task<long> RevisionAsync(KeyRange keys, CancellationToken stop);

    /// <summary>The changes of a range as they happen, without an end.</summary>
    IAsyncEnumerable<RevisionChanges> WatchAsync(WatchQuery query, CancellationToken stop);

    /// <summary>Runs calls of the store's own client.</summary>
    Task<T> WithStoreAsync<T>(Func<IKeyValueClient, Task<T>> use);

    /// <summary>The state of every server.</summary>
    Task<ClusterReport> StatusAsync(CancellationToken stop);

    /// <summary>The servers' own reports. It throws the client's exceptions.</summary>
    Task<ClusterStatus> ObserveAsync(StatusCall call, CancellationToken stop);

    /// <summary>Makes a server take a snapshot.</summary>
    /// <returns>
    /// The last index of the snapshot, and whether the snapshot existed already, so that none was written.
    /// </returns>
    Task<(long Index, bool WasThere)> SnapshotAsync(string server, CancellationToken stop);

    /// <summary>The members of the cluster.</summary>
    Task<ClusterMembers> MembersAsync(CancellationToken stop);

    /// <summary>Changes the members of the cluster, and returns when the change is committed.</summary>
    Task<ClusterMembers> ChangeMembersAsync(IReadOnlyList<MemberChange> changes, CancellationToken stop);

    /// <summary>Transfers leadership.</summary>
    /// <param name="target">The next leader; null if the current leader chooses it.</param>
    /// <param name="stop">Cancels the call.</param>
    /// <returns>The members, with the new leader.</returns>
    Task<ClusterMembers> TransferAsync(ServerId? target, CancellationToken stop);

    /// <summary>Compares the states of all servers.</summary>
    Task<ReplicaComparison> VerifyAsync(CancellationToken stop);

    /// <summary>Replaces a server's state with the leader's, and compares again.</summary>
    Task<ReplicaComparison> RepairAsync(ServerId server, bool force, CancellationToken stop);

    /// <summary>Writes the cluster's state to a file.</summary>
    /// <param name="file">The path of the file.</param>
    /// <param name="server">The server that provides the backup; null for any server, preferably a follower.</param>
    /// <param name="overwrite">Whether to replace an existing file.</param>
    /// <param name="stop">Cancels the call.</param>
    Task<BackupTaken> BackupAsync(string file, string? server, bool overwrite, CancellationToken stop);
}
