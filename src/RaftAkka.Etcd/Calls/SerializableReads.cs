using RaftAkka.Client;
using RaftAkka.KeyValue.Etcd;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.Etcd.Calls;

/// <summary>
/// Lets the endpoint's own server answer queries, but never from before a revision that the endpoint has
/// reported. While that server is behind, as in a repair, the leader answers.
/// </summary>
/// <param name="member">The own server.</param>
/// <param name="client">Reaches the leader.</param>
/// <param name="opened">Completes when the floor covers all that was reported before a restart.</param>
internal sealed class SerializableReads(LocalMember member, IRaftClient client, Task opened)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    // An answer may be large, and no budget counts it before its call has it.
    private SemaphoreSlim Slots { get; } = new(16);

    public async Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken stop)
    {
        if (await TryOwnAsync(query, timeout, stop) is { } answer) return answer;

        // Without a leader, the own server may still catch up, with the entries that it has received.
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var fromLeader = AskLeaderAsync(query, timeout, ended.Token);
        try
        {
            while (await Task.WhenAny(fromLeader, Task.Delay(RetryDelay, stop)) != fromLeader)
                if (await TryOwnAsync(query, timeout, stop) is { } later) return later;
            return await fromLeader;
        }
        finally
        {
            await ended.CancelAsync();
            await ((Task)fromLeader).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Raises the floor to the store's revision, as far as that is known, and returns it.</summary>
    public async Task<long> RevisionAsync(TimeSpan timeout, CancellationToken stop)
    {
        var status = opened.IsCompletedSuccessfully && member.View.Leader is null
            ? await TryOwnAsync(Request.Status(), timeout, stop)
            : await QueryAsync(Request.Status(), timeout, stop);
        if (status is { } known) member.Floor.Raise(ReplyReader.FirstRevision(known));
        return member.Revision;
    }

    private async Task<ReadOnlyMemory<byte>> AskLeaderAsync(
        ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken stop)
    {
        await opened.WaitAsync(timeout, stop);
        return await Queueing.WithinTimeout.RunAsync(
            () => client.QueryAsync(query, ReadConsistency.Linearizable, timeout, stop));
    }

    private async Task<ReadOnlyMemory<byte>?> TryOwnAsync(
        ReadOnlyMemory<byte> query, TimeSpan timeout, CancellationToken stop)
    {
        var (isOpen, floor) = (opened.IsCompletedSuccessfully, member.Revision);
        if ((!isOpen && !member.Leaderless.IsCancellationRequested) || await AskAsync(query) is not { } answer)
            return null;

        // A restarted server has only its last snapshot until a leader commits its log again. Only a server
        // that has never had a leader cannot have reported more.
        if (!isOpen && (await member.StatusAsync(stop)).View.Term != Term.Zero) return null;
        if (RevisionFloor.IsRecent(query, answer, floor)) return answer;

        // This refusal does not name the state's revision.
        return ReplyReader.Status(answer) == ReplyStatus.FutureRevision
            && await AskAsync(Request.Status()) is { } status && ReplyReader.FirstRevision(status) >= floor
            ? await AskAsync(query)
            : null;

        async Task<ReadOnlyMemory<byte>?> AskAsync(ReadOnlyMemory<byte> request)
        {
            if (!await Slots.WaitAsync(timeout, stop)) throw EtcdErrors.TimedOut;
            try
            {
                return await member.TryQueryAsync(request, ReadConsistency.Stale, timeout, stop);
            }
            finally
            {
                Slots.Release();
            }
        }
    }
}
