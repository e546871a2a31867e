using System.Diagnostics;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using FilterType = RaftAkka.Etcd.Proto.WatchCreateRequest.Types.FilterType;

namespace RaftAkka.Etcd.Services;

/// <summary>
/// One watcher of a stream. It has no queue: it reads the store's history as fast as its client reads.
/// </summary>
/// <param name="id">Its id in the stream.</param>
/// <param name="request">What it watches.</param>
/// <param name="from">The first revision.</param>
/// <param name="call">Its rights and its memory.</param>
internal sealed class EtcdWatcher(long id, WatchCreateRequest request, long from, EndpointCall call)
{
    // Responses stay far below the 4 MB that gRPC clients accept by default, unless one revision is larger.
    private const int BatchBytesMax = 512 * 1024;

    // The store reports on an idle range every 10 s, and sometimes more often.
    private static readonly TimeSpan ProgressIntervalMin = TimeSpan.FromSeconds(5);

    private readonly Queue<RevisionChanges> _unsent = new();
    private readonly bool _wantsPuts = !request.Filters.Contains(FilterType.Noput);
    private readonly bool _wantsDeletes = !request.Filters.Contains(FilterType.Nodelete);
    private long _lastResponse = Stopwatch.GetTimestamp();

    public WatcherCursor Cursor { get; } = new(from - 1);

    /// <summary>The first revision.</summary>
    public long From => from;

    /// <summary>Sends events until the token is canceled or the store ends the watch.</summary>
    public async Task RunAsync(
        KeyRange keys, WatchResponses responses, ProgressRequests progress, CancellationToken stop)
    {
        var query = new WatchQuery(keys)
        {
            From = from,
            Only = !_wantsPuts ? ChangeKind.Delete : !_wantsDeletes ? ChangeKind.Put : null,
            WithPrevious = request.PrevKv,
            WithProgress = request.ProgressNotify,
            ProgressRequests = progress,
        };

        // It is not disposed, because a read ahead may still run. The token ends that read.
        var revisions = call.Store.WatchAsync(query, stop).GetAsyncEnumerator(stop);
        for (var next = revisions.MoveNextAsync().AsTask(); await next;)
        {
            // The revisions of one answer of the store share responses.
            var (held, through) = (call.Held, 0L);
            do
            {
                _unsent.Enqueue(revisions.Current);
                through = revisions.Current.Revision;
                next = revisions.MoveNextAsync().AsTask();
            }
            while (call.Held == held && next.IsCompletedSuccessfully && await next);

            await responses.AdvanceAsync(Cursor, through, Take, stop);
            call.Release(held);
        }
    }

    private IEnumerable<WatchResponse> Take(long until)
    {
        var (response, bytes, reached) = (new WatchResponse(), 0L, 0L);
        while (_unsent.TryPeek(out var revision) && revision.Revision <= until)
        {
            reached = _unsent.Dequeue().Revision;
            foreach (var change in revision.Changes.Where(one => one.IsDelete ? _wantsDeletes : _wantsPuts))
            {
                var added = KeyResponses.Change(change);
                var size = added.CalculateSize();
                if (request.Fragment && bytes > 0 && bytes + size > call.Backend.Options.RequestBytesMax)
                {
                    response.Fragment = true;
                    yield return Finish(response, reached);
                    (response, bytes) = (new WatchResponse(), 0);
                }

                response.Events.Add(added);
                bytes += size;
            }

            if (bytes < BatchBytesMax) continue;
            yield return Finish(response, reached);
            (response, bytes) = (new WatchResponse(), 0);
        }

        var isProgressDue = request.ProgressNotify && reached > 0 && reached >= Cursor.Revision
            && Stopwatch.GetElapsedTime(_lastResponse) >= ProgressIntervalMin;
        if (bytes > 0 || isProgressDue) yield return Finish(response, reached);
    }

    private WatchResponse Finish(WatchResponse response, long revision)
    {
        (response.Header, response.WatchId) = (call.Header(revision), id);
        _lastResponse = Stopwatch.GetTimestamp();
        return response;
    }
}
