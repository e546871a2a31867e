using System.Runtime.CompilerServices;
using Grpc.Core;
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
/// <param name="responses">The stream.</param>
internal sealed class EtcdWatcher(
    long id, WatchCreateRequest request, WatchQuery query, EndpointCall call, WatchResponses responses)
    : IDisposable
{
    // Responses stay far below the 4 MB that gRPC clients accept by default, unless one revision is larger.
    private const int BatchBytesMax = 512 * 1024;

    // Fragments let a client take any size, so one response may have many large revisions.
    private readonly LocalWatch _watch = new(call, query, isRunning: request.StartRevision == 0)
    {
        ReadAheadBytes = request.Fragment ? call.Backend.Streams.Max / 8 : 0,
        ReadsPages = true,
    };

    private LongList? _longList;
    private WatchResponse? _batch;
    private long _batchBytes;
    private volatile bool _hasSentEvents;
    private long _progressDue = long.MaxValue;

    public WatcherCursor Cursor { get; } = new(query.From - 1);

    /// <summary>The first revision.</summary>
    public long From => query.From;

    public static ChangeKind? KindOf(WatchCreateRequest request) =>
        request.Filters.Contains(FilterType.Noput) ? ChangeKind.Delete
        : request.Filters.Contains(FilterType.Nodelete) ? ChangeKind.Put
        : null;

    /// <summary>Waits until <see cref="RunAsync"/> has work, or the token is canceled.</summary>
    public ConfiguredTaskAwaitable Idle(CancellationToken stop) => _watch.Idle(stop);

    /// <summary>Sends events until the token is canceled or the store ends the watch.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            await _watch.WaitAsync(stop);
            if (stop.IsCancellationRequested) return;

            if (_watch.LongRevision is { } revision) await PrepareAsync(revision, stop);
            await responses.AdvanceAsync(Cursor, _watch.Take, SendUntilAsync, stop);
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

    // The memory comes first, because the stream's other watchers keep theirs while this one writes.
    private async Task PrepareAsync(long revision, CancellationToken stop)
    {
        call.Release(call.Held);
        await call.HoldPageAsync(stop);
        if (request.Fragment) return;

        // Canceling a watcher in the middle of a message would break its whole stream.
        _longList = await LongList.MeasureAsync(PagesOf(revision, stop)) with
        {
            Parts = PagesOf(revision, call.Aborted),
        };
        if (_longList.Bytes > int.MaxValue - BatchBytesMax)
            throw EtcdErrors.Of(StatusCode.ResourceExhausted, "raftakka: gRPC ends at 2 GiB. Use fragments.");
    }

    private IAsyncEnumerable<WatchResponse> PagesOf(long revision, CancellationToken stop) =>
        call.Prepaid().Store.ReadRevisionAsync(query with { From = revision }, stop).Select(
            page => new WatchResponse { Events = { page.Where(IsWanted).Select(KeyResponses.Change) } });

    private bool IsWanted(KeyValueChange change) =>
        !change.IsDelete || !request.Filters.Contains(FilterType.Nodelete);

    private async Task SendUntilAsync(long until)
    {
        if (_watch.LongRevision is { } revision && revision <= until) await SendLongAsync(revision);
        while (_watch.Changes.TryPeek(out var change) && change.Revision <= until)
            if (IsWanted(_watch.Changes.Dequeue())) await AddAsync(KeyResponses.Change(change));

        var isProgressDue = until >= Volatile.Read(ref _progressDue);
        if (isProgressDue) Volatile.Write(ref _progressDue, long.MaxValue);
        if (_batch is not null) await FlushAsync(isFragment: false);
        else if (isProgressDue) await responses.SendAsync(Finish(new(), until));
    }

    private async Task SendLongAsync(long revision)
    {
        (_watch.LongRevision, _hasSentEvents) = (null, true);
        try
        {
            if (request.Fragment)
                await foreach (var added in PagesOf(revision, call.Aborted).SelectMany(page => page.Events))
                    await AddAsync(added);
            else if (_longList!.Bytes > 0)
                await responses.SendAsync(Finish(new(), revision), _longList);
        }
        catch (Exception failure) when (EtcdErrors.From(failure) is { } error)
        {
            // A client would take the end of its watcher for the last fragment. It repeats a broken stream.
            throw EtcdErrors.Of(
                StatusCode.Unavailable, $"raftakka: revision {revision} broke off: {error.Status.Detail}");
        }
    }

    private async ValueTask AddAsync(Event added)
    {
        var size = added.CalculateSize();
        if (_batch is { Events: [.., var last] } && (request.Fragment
            ? _batchBytes + size > call.Backend.Options.RequestBytesMax
                || _batch.Events.Count == KeyValueLimits.PageEntriesMax
            : _batchBytes >= BatchBytesMax && added.Kv.ModRevision > last.Kv.ModRevision))
            await FlushAsync(request.Fragment);

        (_batch ??= new()).Events.Add(added);
        _batchBytes += size;
    }

    private Task FlushAsync(bool isFragment)
    {
        var batch = _batch!;
        (batch.Fragment, _batch, _batchBytes, _hasSentEvents) = (isFragment, null, 0, true);
        return responses.SendAsync(Finish(batch, batch.Events[^1].Kv.ModRevision));
    }

    private WatchResponse Finish(WatchResponse response, long revision)
    {
        (response.Header, response.WatchId) = (call.Header(revision), id);
        return response;
    }
}
