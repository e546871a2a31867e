using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Recipes;
using RaftAkka.Protocol;

namespace RaftAkka.Tool.Output;

/// <summary>Writes the results of commands, as text or as JSON.</summary>
internal abstract class Results
{
    public abstract void Put(ReadOnlyMemory<byte> key, long revision);

    public abstract void Got(KeyEntry entry);

    public abstract void Deleted(ReadOnlyMemory<byte> key, long revision);

    public abstract void Swapped(ReadOnlyMemory<byte> key, long revision);

    /// <summary>
    /// Writes entries as they arrive. If the list breaks off, the entries before that may have been written.
    /// </summary>
    public abstract Task ListedAsync(
        ReadOnlyMemory<byte> prefix, IAsyncEnumerable<KeyEntry> entries, bool keysOnly = false);

    public abstract void Counted(ReadOnlyMemory<byte> prefix, long keys);

    public abstract void Transacted(TransactionResult result);

    /// <summary>The history before a revision was dropped.</summary>
    public abstract void Compacted(long revision);

    /// <summary>A watch begins with a revision.</summary>
    public abstract void Watching(long from);

    public abstract void Changed(RevisionChanges revision);

    public abstract void Store(StoreReport report);

    public abstract void Granted(LeaseId lease);

    public abstract void Renewed(LeaseId lease);

    public abstract void Revoked(LeaseId lease, long revision);

    public abstract void Lease(LeaseInfo lease, IReadOnlyList<ReadOnlyMemory<byte>> keys);

    public abstract void Leases(IReadOnlyList<LeaseInfo> leases);

    public abstract void Acquired(Hold hold);

    /// <summary>An election has a leader, or none.</summary>
    public abstract void Elected(ElectedLeader? leader);

    public abstract void Status(ClusterReport report);

    public abstract void Members(ClusterMembers members);

    public abstract void Compared(ReplicaComparison comparison);

    public abstract void Transferred(ServerId leader, bool wasLeader);

    public abstract void Snapshot(string server, long index, bool wasThere);

    public abstract void Backup(string file, BackupTaken taken);

    /// <summary>The key of a <c>get</c> or <c>del</c> is absent.</summary>
    public abstract void Absent(ReadOnlyMemory<byte> key);

    /// <summary>The key does not have the value that <c>cas</c> expects.</summary>
    public abstract void NotSwapped(ReadOnlyMemory<byte> key);
}
