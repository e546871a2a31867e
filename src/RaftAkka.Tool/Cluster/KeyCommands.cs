using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>
/// The key commands of the one-shot verbs and the shell. Each calls the cluster, writes the result, and
/// returns the exit status.
/// </summary>
internal sealed class KeyCommands(IClusterCommands cluster, Results results)
{
    public async Task<int> PutAsync(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> value, CancellationToken stop, LeaseId lease = default)
    {
        results.Put(key, lease.IsNone
            ? await cluster.PutAsync(key, value, stop)
            : (await cluster.TransactAsync(new Transaction { Then = [Operation.Put(key, value, lease)] }, stop)).Revision);
        return ExitCode.Done;
    }

    public async Task<int> GetAsync(ReadOnlyMemory<byte> key, CancellationToken stop, long revision = 0)
    {
        if (await cluster.GetAsync(key, revision, stop) is not { } entry) return Absent(key);
        results.Got(entry);
        return ExitCode.Done;
    }

    public async Task<int> DeleteAsync(ReadOnlyMemory<byte> key, CancellationToken stop)
    {
        if (await cluster.DeleteAsync(key, stop) is not { } revision) return Absent(key);
        results.Deleted(key, revision);
        return ExitCode.Done;
    }

    public async Task<int> CompareAndSwapAsync(
        ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> expected, ReadOnlyMemory<byte> wanted, CancellationToken stop)
    {
        if (await cluster.CompareAndSwapAsync(key, expected, wanted, stop) is { } revision)
        {
            results.Swapped(key, revision);
            return ExitCode.Done;
        }
        results.NotSwapped(key);
        return ExitCode.Failed;
    }

    public async Task<int> ListAsync(ReadOnlyMemory<byte> prefix, CancellationToken stop)
    {
        await results.ListedAsync(prefix, cluster.ListAsync(prefix, stop));
        return ExitCode.Done;
    }

    public async Task<int> ListAsync(ReadOnlyMemory<byte> prefix, RangeQuery query, int limit, CancellationToken stop)
    {
        if (query.CountOnly) results.Counted(prefix, await cluster.CountAsync(query, stop));
        else await results.ListedAsync(prefix, cluster.ListAsync(query, limit, stop), query.KeysOnly);
        return ExitCode.Done;
    }

    public async Task<int> TransactAsync(Transaction transaction, CancellationToken stop)
    {
        var result = await cluster.TransactAsync(transaction, stop);
        results.Transacted(result);
        return result.Succeeded ? ExitCode.Done : ExitCode.Failed;
    }

    public async Task<int> CompactAsync(long? revision, CancellationToken stop)
    {
        results.Compacted(await cluster.CompactAsync(revision, stop));
        return ExitCode.Done;
    }

    /// <summary>Writes changes until the user ends it, or until there were as many as wanted.</summary>
    public async Task<int> WatchAsync(WatchQuery query, int limit, CancellationToken stop)
    {
        // The watch itself would wait for ever for a cluster that does not exist.
        var current = await cluster.RevisionAsync(query.Keys, stop);
        if (query.From == 0) query = query with { From = current + 1 };
        results.Watching(query.From);
        try
        {
            await foreach (var revision in cluster.WatchAsync(query, stop))
            {
                results.Changed(revision);
                limit -= revision.Changes.Count;
                if (limit <= 0) break;
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The usual end.
        }

        return ExitCode.Done;
    }

    /// <summary>
    /// Shows the status. Without a quorum or a state, the exit status is 3, so that scripts can wait for a cluster.
    /// </summary>
    public async Task<int> StatusAsync(CancellationToken stop)
    {
        var report = await cluster.StatusAsync(stop);
        results.Status(report);
        return report.Serves ? ExitCode.Done : ExitCode.Unknown;
    }

    public async Task<int> SnapshotAsync(string server, CancellationToken stop)
    {
        var (index, wasThere) = await cluster.SnapshotAsync(server, stop);
        results.Snapshot(server, index, wasThere);
        return ExitCode.Done;
    }

    public async Task<int> BackupAsync(string file, string? server, bool overwrite, CancellationToken stop)
    {
        results.Backup(file, await cluster.BackupAsync(file, server, overwrite, stop));
        return ExitCode.Done;
    }

    private int Absent(ReadOnlyMemory<byte> key)
    {
        results.Absent(key);
        return ExitCode.Failed;
    }
}
