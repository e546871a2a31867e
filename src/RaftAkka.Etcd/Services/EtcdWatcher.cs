using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using FilterType = RaftAkka.Etcd.Proto.WatchCreateRequest.Types.FilterType;

namespace RaftAkka.Etcd.Services;

/// <summary>One watcher of a stream. It has no queue: it takes changes as fast as its client reads.</summary>
/// <param name="id">Its id in the stream.</param>
/// <param name="request">What it watches.</param>
/// <param name="query">The same for the store, with the first revision.</param>
/// <param name="call">Its rights and its memory.</param>
internal sealed class EtcdWatcher(long id, WatchCreateRequest request, WatchQuery query, EndpointCall call)
    : IDisposable
{
    // Responses stay far below the 4 MB that gRPC clients accept by default, unless one revision is larger.
    private const int BatchBytesMax = 512 * 1024;

    // Fragments let a client take any size, so one response may have many large revisions.
    private readonly LocalWatch _watch = new(call, query, isRunning: request.StartRevision == 0)
    {
        ReadAheadBytes = request.Fragment ? call.Backend.Streams.Max / 8 : 0,
    };

    private volatile bool _hasSentEvents;
    private long _progressDue = long.MaxValue;

    public WatcherCursor Cursor { get; } = new(query.From - 1);

    /// <summary>The first revision.</summary>
    public long From => query.From;

    public static ChangeKind? KindOf(WatchCreateRequest request) =>
        request.Filters.Contains(FilterType.Noput) ? ChangeKind.Delete
        : request.Filters.Contains(FilterType.Nodelete) ? ChangeKind.Put
        : null;

    /// <summary>Sends events until the token is canceled or the store ends the watch.</summary>
    public async Task RunAsync(WatchResponses responses, CancellationToken stop)
    {
        while (true)
        {
            await _watch.WaitAsync(stop);
            await responses.AdvanceAsync(Cursor, _watch.Take, ResponsesUntil, stop);
            call.Release(call.Held);
        }
    }

    /// <summary>Lets the cursor reach a revision of the store, even without events.</summary>
    public void Reach(long revision) => _watch.Reach(revision);

    /// <summary>Notifies a watcher of its progress if it has asked for that, and has been idle.</summary>
    public void OnProgressInterval(long revision)
    {
        if (!request.ProgressNotify || Interlocked.Exchange(ref _hasSentEvents, false) || From > revision + 1)
            return;

        Volatile.Write(ref _progressDue, revision);
        Reach(revision);
    }

    public void Dispose() => _watch.Dispose();

    private IEnumerable<WatchResponse> ResponsesUntil(long until)
    {
        var (changes, response, bytes, reached) = (_watch.Changes, new WatchResponse(), 0L, 0L);
        while (changes.TryPeek(out var change) && change.Revision <= until)
        {
            changes.Dequeue();
            if (change.IsDelete && request.Filters.Contains(FilterType.Nodelete)) continue;

            var added = KeyResponses.Change(change);
            var size = added.CalculateSize();
            if (request.Fragment
                ? bytes > 0 && bytes + size > call.Backend.Options.RequestBytesMax
                : bytes >= BatchBytesMax && change.Revision > reached)
            {
                response.Fragment = request.Fragment;
                yield return Finish(response, reached);
                (response, bytes) = (new WatchResponse(), 0);
            }

            response.Events.Add(added);
            (bytes, reached, _hasSentEvents) = (bytes + size, change.Revision, true);
        }

        var isProgressDue = until >= Volatile.Read(ref _progressDue);
        if (isProgressDue) Volatile.Write(ref _progressDue, long.MaxValue);
        if (bytes > 0 || isProgressDue) yield return Finish(response, bytes > 0 ? reached : until);
    }

    private WatchResponse Finish(WatchResponse response, long revision)
    {
        (response.Header, response.WatchId) = (call.Header(revision), id);
        return response;
    }
}
