using Grpc.Core;
using Mvccpb;

namespace RaftAkka.Etcd.Differential;

/// <summary>One stream of watches to one server. It keeps the events until they are taken.</summary>
internal sealed class WatchRecorder(ComparedServer server) : IDisposable
{
    private readonly AsyncDuplexStreamingCall<WatchRequest, WatchResponse> _call = server.Watches.Watch();
    private readonly Dictionary<long, List<Event>> _events = [];
    private readonly Dictionary<long, List<Event>> _fragments = [];
    private readonly Dictionary<long, long> _revisions = [];

    public async Task<WatchResponse> AskAsync(WatchRequest request)
    {
        await _call.RequestStream.WriteAsync(request);
        return await NextAnswerAsync();
    }

    /// <summary>The next message without events.</summary>
    public async Task<WatchResponse> NextAnswerAsync()
    {
        while (true)
            if (await ReadAsync() is { } answer) return answer;
    }

    /// <summary>Waits until a watch has an event of a revision, and takes all its events.</summary>
    public async Task<List<Event>> TakeAsync(long watch, long revision)
    {
        while (_revisions.GetValueOrDefault(watch) < revision)
            if (await ReadAsync() is { } answer)
                throw Failure($"got {answer} instead of revision {revision}");

        return _events.Remove(watch, out var events) ? events : [];
    }

    public void Dispose() => _call.Dispose();

    private async Task<WatchResponse?> ReadAsync()
    {
        using var timeout = new CancellationTokenSource(ServerPair.WaitMax);
        try
        {
            if (!await _call.ResponseStream.MoveNext(timeout.Token)) throw Failure("ended");
        }
        catch (RpcException error)
        {
            throw Failure(timeout.IsCancellationRequested ? "is silent" : $"failed with {error.Status}");
        }

        var message = _call.ResponseStream.Current;
        if (message.Events.Count == 0) return message;

        var watch = message.WatchId;
        List<Event> events = [.. _fragments.Remove(watch, out var earlier) ? earlier : [], .. message.Events];
        if (message.Fragment) _fragments[watch] = events;
        else Add(watch, events, message.Header.Revision);
        return null;
    }

    private void Add(long watch, List<Event> events, long header)
    {
        var (first, last) = (events[0].Kv.ModRevision, events[^1].Kv.ModRevision);
        if (first <= _revisions.GetValueOrDefault(watch) || header < last)
            throw Failure($"splits revision {first} of watch {watch}, or has {last} with header {header}");

        _revisions[watch] = last;
        _events[watch] = [.. _events.GetValueOrDefault(watch) ?? [], .. events];
    }

    private DifferenceException Failure(string problem) =>
        new($"the watch stream of {server.Name} {problem}.");
}
