using System.Collections.Concurrent;
using Google.Protobuf;
using Grpc.Core;
using RaftAkka.Access;
using RaftAkka.Etcd.Calls;
using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Etcd;

namespace RaftAkka.Etcd.Services;

/// <summary>One stream of the service <c>etcdserverpb.Watch</c>, with its watchers.</summary>
internal sealed class WatchService : IDisposable
{
    private const long NoWatcher = -1;
    private const int WatcherBytes = 4 * 1024;

    // As in etcd, a request for progress gets no response while a watcher is far behind.
    private static readonly TimeSpan ProgressTimeout = TimeSpan.FromSeconds(3);

    private readonly EndpointCall _call;
    private readonly WatchResponses _responses;
    private readonly MemoryBudget _events;
    private readonly CancellationTokenSource _ended;
    private readonly ConcurrentDictionary<long, Running> _watchers = new();
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Timer? _progress;
    private long _nextId;

    private WatchService(
        CallStream<WatchRequest, WatchResponse> stream, EndpointCall call, CancellationToken stop)
    {
        (_call, _responses) = (call, new WatchResponses(stream));

        // One watcher needs room for a large revision. A client that does not read must not get it for each.
        var streams = call.Backend.Streams;
        _events = new MemoryBudget(() => streams.Max / 2, streams) { OthersMax = streams.Max / 32 };
        _ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
    }

    public static async Task WatchAsync(
        CallStream<WatchRequest, WatchResponse> stream, EndpointCall call, CancellationToken stop)
    {
        using var service = new WatchService(stream, call, stop);
        var reading = service.ReadAsync(stream);
        try
        {
            await await Task.WhenAny(service._failed.Task, reading);
        }
        finally
        {
            await service._ended.CancelAsync();
            await reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await Task.WhenAll(service._watchers.Values.Select(watcher => watcher.Done));
        }
    }

    public void Dispose()
    {
        _progress?.Dispose();
        _ended.Dispose();
        _responses.Dispose();
    }

    private async Task ReadAsync(CallStream<WatchRequest, WatchResponse> stream)
    {
        while (await stream.ReadAsync(_ended.Token) is { } request)
            await (request switch
            {
                { CreateRequest: { } create } => CreateAsync(create),
                { CancelRequest: { } cancel } => CancelAsync(cancel.WatchId),
                { ProgressRequest: not null } => ReportProgressAsync(),
                _ => Task.CompletedTask,
            });

        // The watchers outlast the requests: the JSON gateway's clients send only one.
        await Task.Delay(Timeout.Infinite, _ended.Token);
    }

    private async Task CreateAsync(WatchCreateRequest request)
    {
        var key = request.Key.IsEmpty ? ByteString.CopyFrom(0) : request.Key;
        var keys = KeyRequests.Keys(key, request.RangeEnd);
        var query =
            new WatchQuery(keys) { Only = EtcdWatcher.KindOf(request), WithPrevious = request.PrevKv };
        var cost = WatcherBytes + (EndpointCall.Copies * request.CalculateSize());
        var (revision, refusal) = (_call.Backend.Member.Revision, (string?)null);
        try
        {
            await _call.Caller.CheckAsync(Roles.Read, EtcdStore.RequestOf(query), _ended.Token);
            revision = _call.Backend.Opened.IsCompletedSuccessfully && _call.Backend.Member.Applied is { } own
                ? own
                : await _call.Backend.Reads.RevisionAsync(_call.Timeout, _ended.Token);
            refusal = RefusalOf(request, keys);
            if (refusal is null) _call.Reserve(cost);
        }
        catch (Exception failure)
            when (EtcdErrors.From(failure) is { StatusCode: not StatusCode.Unavailable } error)
        {
            refusal = ReasonOf(error);
        }

        var response = new WatchResponse { Header = _call.Header(revision), Created = true };
        if (refusal is not null)
        {
            (response.WatchId, response.Canceled, response.CancelReason) = (NoWatcher, true, refusal);
            await _responses.WriteAsync(response, _ended.Token);
            return;
        }

        var id = response.WatchId = request.WatchId != 0 ? request.WatchId : NewId();
        await _responses.WriteAsync(response, _ended.Token);

        var memory = _call.Part(_events);
        var start = request.StartRevision;
        query = query with { From = start > 0 ? _call.Backend.Jump.FirstChangeFrom(start) : revision + 1 };
        var watcher = new EtcdWatcher(id, request, query, memory, _responses);
        var running = _watchers[id] = new Running(watcher, memory, cost, _ended.Token);
        running.Done = RunAsync(id, running);

        var interval = _call.Backend.Options.ProgressInterval;
        if (request.ProgressNotify) _progress ??= new Timer(OnProgressInterval, null, interval, interval);
    }

    private void OnProgressInterval(object? _)
    {
        var revision = _call.Backend.Member.Revision;
        foreach (var (_, running) in _watchers) running.Watcher.OnProgressInterval(revision);
    }

    private string? RefusalOf(WatchCreateRequest request, KeyRange keys) =>
        request.StartRevision < 0 ? EtcdErrors.CompactedText
        : !keys.EndsAfter(keys.First.Span) ? "mvcc: watcher range is empty"
        : request.WatchId != 0 && _watchers.ContainsKey(request.WatchId)
            ? "mvcc: duplicate watch ID provided on the WatchStream"
        : null;

    // Go's client compares the reason with its own text for the error.
    private static string ReasonOf(RpcException error) =>
        $"rpc error: code = {error.StatusCode} desc = {error.Status.Detail}";

    private long NewId()
    {
        while (_watchers.ContainsKey(_nextId)) _nextId++;
        return _nextId++;
    }

    private async Task RunAsync(long id, Running running)
    {
        try
        {
            // Many watchers never get an event, and would hold the state of three more methods.
            await running.Watcher.Idle(running.Stopping);
            if (await WatchAsync(running) is { } last)
            {
                (last.Header, last.WatchId, last.Canceled) = (_call.Header(0), id, true);
                await _responses.WriteAsync(last, _ended.Token);
                running.HasSentEnd = true;
                running.Watcher.Cursor.AdvanceTo(long.MaxValue);   // Progress need not wait for it.
            }

            if (!_ended.IsCancellationRequested) _watchers.TryRemove(id, out _);
        }
        catch (Exception failure)
        {
            // The watcher stays in the list, or a progress response could pass its unsent events.
            _failed.TrySetException(failure);
        }
        finally
        {
            running.Dispose();
            _call.Release(running.Cost);
        }
    }

    // Returns the last response of a watcher that the store has ended.
    private async Task<WatchResponse?> WatchAsync(Running running)
    {
        using var watcher = running.Watcher;
        try
        {
            await watcher.RunAsync(running.Stopping);
            return null;
        }
        catch (OperationCanceledException) when (running.Stopping.IsCancellationRequested)
        {
            return null;
        }
        catch (EtcdStoreException lost) when (lost.Error == EtcdError.Compacted)
        {
            return new() { CompactRevision = _call.Backend.Jump.Readable(lost.CompactRevision) };
        }
        catch (Exception failure)
            when (EtcdErrors.From(failure) is { StatusCode: not StatusCode.Unavailable } error)
        {
            // Clients only report the end with a compacted revision. They then read the current state.
            var next = watcher.Cursor.Revision + 1;
            return new() { CancelReason = ReasonOf(error), CompactRevision = next + 1 };
        }
    }

    private async Task CancelAsync(long id)
    {
        if (!_watchers.TryGetValue(id, out var running)) return;

        running.Stop();
        await running.Done;
        if (running.HasSentEnd || _failed.Task.IsCompleted) return;

        var header = _call.Header(_call.Backend.Member.Revision);
        await _responses.WriteAsync(
            new WatchResponse { Header = header, WatchId = id, Canceled = true }, _ended.Token);
    }

    private async Task ReportProgressAsync()
    {
        _call.Require(Roles.Read);

        // Every response names the store's revision, so it needs no right to a key.
        var current = await _call.Backend.Reads.RevisionAsync(_call.Timeout, _ended.Token);
        var revision = await _responses.PauseAsync(current, _ended.Token);
        try
        {
            // A client would continue after this revision, which is before the start of such a watcher.
            var watchers = _watchers.Values;
            if (watchers.Any(running => running.Watcher.From > revision + 1)) return;

            var arrived = Task.WhenAll(watchers.Select(one => one.Watcher.Cursor.ReachAsync(revision)));
            foreach (var running in watchers) running.Watcher.Reach(revision);
            await arrived.WaitAsync(ProgressTimeout, _ended.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (arrived.IsCompleted)
                await _responses.WriteAsync(
                    new() { Header = _call.Header(revision), WatchId = NoWatcher }, _ended.Token);
        }
        finally
        {
            _responses.Resume();
        }
    }

    private sealed class Running : IDisposable
    {
        private readonly EndpointCall _memory;
        private readonly CancellationTokenSource _stop = new();
        private readonly CancellationTokenRegistration _ended;

        public Running(EtcdWatcher watcher, EndpointCall memory, long cost, CancellationToken ended)
        {
            (Watcher, _memory, Cost) = (watcher, memory, cost);
            _ended = ended.Register(_stop.Cancel);
        }

        public EtcdWatcher Watcher { get; }

        public long Cost { get; }

        public CancellationToken Stopping => _stop.Token;

        public Task Done { get; set; } = Task.CompletedTask;

        public bool HasSentEnd { get; set; }

        // A source without a timer needs no disposal, so the stream can call this at any time.
        public void Stop() => _stop.Cancel();

        public void Dispose()
        {
            _ended.Unregister();
            _memory.Dispose();
        }
    }
}
