using System.Runtime.CompilerServices;
using RaftAkka.Client;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue;

/// <summary>The requests of one watch: one poll after the other, and queries to report progress.</summary>
internal sealed class WatchStream
{
    private readonly IRaftClient _raft;
    private readonly WatchQuery _query;
    private readonly ReadConsistency _reads;
    private readonly WatchProgress _progress;
    private readonly CancellationToken _stop;

    // The pending poll. It stays open during a progress report, because its server would keep it in any case.
    private (Task<ReadOnlyMemory<byte>> Reply, WatchCursor Cursor)? _poll;
    private Task? _progressRequest;

    // The revision that a requested progress report must reach; null if none is pending.
    private long? _owed;
    private bool _isRunning;

    private WatchStream(IRaftClient raft, WatchQuery query, ReadConsistency reads, CancellationToken stop) =>
        (_raft, _query, _reads, _progress, _stop) = (raft, query, reads, new WatchProgress(query), stop);

    /// <param name="raft">The client.</param>
    /// <param name="query">The changes to return.</param>
    /// <param name="reads">The consistency of the polls.</param>
    /// <param name="progressRequest">The first request for progress since the watch was created.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    public static async IAsyncEnumerable<RevisionChanges> ReadAsync(
        IRaftClient raft, WatchQuery query, ReadConsistency reads, Task? progressRequest,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var stream =
            new WatchStream(raft, query, reads, cancellationToken) { _progressRequest = progressRequest };
        while (true)
        {
            var next = stream._owed is { } owed ? stream.CatchUpAsync(owed) : stream.WaitAsync();
            foreach (var revision in await next.ConfigureAwait(false)) yield return revision;
        }
    }

    private async Task<IReadOnlyList<RevisionChanges>> WaitAsync()
    {
        var (poll, cursor) = _poll ??= (AskAsync(_progress.Cursor, waits: true), _progress.Cursor);
        if (_progressRequest is { } request && cursor.After >= 0
            && await Task.WhenAny(request, poll).ConfigureAwait(false) == request)
        {
            _progressRequest = _query.ProgressRequests!.Next;
            _owed = await CurrentRevisionAsync().ConfigureAwait(false);
            return [];
        }

        var reply = await poll.ConfigureAwait(false);
        _poll = null;
        if (cursor != _progress.Cursor) return [];   // A progress report has overtaken the poll.

        var revisions = Take(reply);
        return _query.WithProgress && _progress.Cursor == cursor ? Report() : revisions;
    }

    private async Task<IReadOnlyList<RevisionChanges>> CatchUpAsync(long owed)
    {
        if (_progress.Cursor.After >= owed)
        {
            _owed = null;
            return Report();
        }

        try
        {
            var revisions = Take(await AskAsync(_progress.Cursor, waits: false).ConfigureAwait(false));
            return revisions is [{ Changes.Count: 0 }] ? [] : revisions;
        }
        catch (QueryFailedException)
        {
            // Wait for the cluster with a poll, which unlike a query outlasts an outage. It fails if the
            // client was stopped.
            await CurrentRevisionAsync().ConfigureAwait(false);
            return [];
        }
    }

    private async Task<long> CurrentRevisionAsync() =>
        Decode(await AskAsync(new WatchCursor(-1), waits: true).ConfigureAwait(false)).Next.After;

    private Task<ReadOnlyMemory<byte>> AskAsync(WatchCursor cursor, bool waits)
    {
        // A watch that starts at the current revision needs a linearizable read to learn that revision.
        var reads = cursor.After < 0 || !waits ? ReadConsistency.Linearizable : _reads;
        var request = new WatchRequest(_query, cursor, IsCurrent: reads == ReadConsistency.Linearizable)
        {
            IsRunning = _isRunning,
        };
        return waits
            ? _raft.LongPollAsync(Request.Watching(request), reads, _stop)
            : _raft.QueryAsync(Request.Watching(request), reads, cancellationToken: _stop);
    }

    private IReadOnlyList<RevisionChanges> Take(ReadOnlyMemory<byte> reply)
    {
        _isRunning = true;
        return _progress.Take(Decode(reply)) ?? throw KeyValueClient.NoAnswerTo("a watch");
    }

    private RevisionChanges[] Report() => [new RevisionChanges(_progress.Cursor.After, [])];

    private static WatchAnswer Decode(ReadOnlyMemory<byte> reply) =>
        ReplyReader.Watch(KeyValueClient.Done(reply, "a watch"))
        ?? throw KeyValueClient.NoAnswerTo("a watch");
}
