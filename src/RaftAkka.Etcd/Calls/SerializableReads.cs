using RaftAkka.Client;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// Lets the endpoint's own server answer queries, but never from before a revision that the endpoint has
/// reported. While that server is behind, as in a repair, the leader answers.
/// </summary>
internal sealed class SerializableReads(Backend backend, LocalMember member)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // A server that restarts for a repair loses its queries.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(1);

    // An answer may be large, and no budget counts it before its call has it.
    private SemaphoreSlim Slots { get; } = new(16);

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken stop) =>
        QueryAsync(query, mayLag: false, timeout, stop);

    /// <summary>Raises the floor to the own server's revision, and returns the floor.</summary>
    public async Task<long> RevisionAsync(TimeSpan timeout, CancellationToken stop)
    {
        var status = await QueryAsync(Request.Status(), mayLag: true, timeout, stop);
        member.Floor.Raise(ReplyReader.FirstRevision(status));
        return member.Revision;
    }

    private async Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, bool mayLag, TimeSpan timeout, CancellationToken stop)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var own = TryOwnAsync(query, mayLag, ended.Token);
        await ((Task)own.WaitAsync(SilenceMax, stop)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (own.IsCompleted && await own is { } answer) return answer;

        // Without a leader, the own server may still catch up, with the entries that it has received.
        var fromLeader = AskLeaderAsync(query, timeout, ended.Token);
        try
        {
            for (; await Task.WhenAny(fromLeader, own) != fromLeader; own = RetryAsync())
                if (await own is { } later) return later;
            return await fromLeader;
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll((Task)fromLeader, own).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<ReadOnlyMemory<byte>?> RetryAsync()
        {
            await Task.Delay(RetryDelay, ended.Token);
            return await TryOwnAsync(query, mayLag, ended.Token);
        }
    }

    private async Task<ReadOnlyMemory<byte>> AskLeaderAsync(
        ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken stop)
    {
        await backend.PrepareAsync(timeout, stop);
        return await Queueing.WithinTimeout.RunAsync(
            () => backend.Client.QueryAsync(query, ReadConsistency.Linearizable, timeout, stop));
    }

    // It needs no time limit, because the query to the leader has one.
    private async Task<ReadOnlyMemory<byte>?> TryOwnAsync(
        ReadOnlyMemory<byte> query, bool mayLag, CancellationToken stop)
    {
        // Once the endpoint is open, the floor covers all that it has reported before a restart.
        var (isOpen, floor) = (backend.Opened.IsCompletedSuccessfully, member.Revision);
        if (!isOpen && !member.Leaderless.IsCancellationRequested) return null;
        if (await AskAsync(query) is not { } answer) return null;

        // A restarted server has only its last snapshot until a leader commits its log again. Only a server
        // that has never had a leader cannot have reported more.
        if (!isOpen && (await member.StatusAsync(stop)).View.Term != Term.Zero) return null;
        if (mayLag || RevisionFloor.IsRecent(query, answer, floor)) return answer;

        // This refusal does not name the state's revision.
        return ReplyReader.Status(answer) == ReplyStatus.FutureRevision
            && await AskAsync(Request.Status()) is { } status && ReplyReader.FirstRevision(status) >= floor
            ? await AskAsync(query)
            : null;

        async Task<ReadOnlyMemory<byte>?> AskAsync(ReadOnlyMemory<byte> request)
        {
            await Slots.WaitAsync(stop);
            try
            {
                // Until the endpoint has a floor, only the server can tell whether an empty state is right.
                return await member.TryQueryAsync(
                    request, ReadConsistency.Stale, acceptsUnloadedState: isOpen, Timeout.InfiniteTimeSpan,
                    stop);
            }
            finally
            {
                Slots.Release();
            }
        }
    }
}
