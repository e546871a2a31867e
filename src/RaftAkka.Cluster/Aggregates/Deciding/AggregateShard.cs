using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The aggregates of one shard. It stays correct even if another instance runs the same ids, so sharding only
/// avoids write conflicts. No member runs the application's code or blocks. Thread-safe.
/// </summary>
internal sealed class AggregateShard(EngineServices services)
{
    /// <summary>An idle aggregate stays in memory for between one and two of these periods.</summary>
    public static readonly TimeSpan Generation = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Busy> _busy = new(StringComparer.Ordinal);

    // The due notices that wait in the backlog, merged by id and sender, because each claim adds a notice.
    private readonly Dictionary<(string Id, string Prefix), DueSender> _waiting = [];

    // An idle aggregate is only its state, so dropping it needs no protocol, and loses no request.
    private Dictionary<string, CommittedState> _young = new(StringComparer.Ordinal);
    private Dictionary<string, CommittedState> _old = new(StringComparer.Ordinal);
    private TimeSpan _generationStart = services.Scheduler.Now;
    private TaskCompletionSource? _drained;

    /// <summary>The number of aggregates in memory.</summary>
    public int Count
    {
        get
        {
            lock (_gate) return _busy.Count + _young.Count + _old.Count;
        }
    }

    private List<RoundLoop> Loops => [.. _busy.Values.SelectMany(busy => busy.Loops)];

    // All waiting notices share this delegate.
    private NoticeBacklog.Wake PostWake =>
        field ??= (id, prefix, permit) => services.Scheduler.Post(() => OnPermit(id, prefix, permit));

    private Action<string, DueSender> NotifyAgain => field ??= Notify;

    /// <param name="request">One attempt.</param>
    /// <param name="reply">Is called under the shard's lock, so it must not block.</param>
    public void Receive(AggregateRequest request, Action<AggregateReply> reply)
    {
        if (request.Body is not { } body) return;

        lock (_gate)
        {
            if (_drained is not null) reply(new(request.CallId, Attempts: 1, RoundLoop.Moving));
            else Wake(request.Id).Add(request, body, reply);
        }
    }

    public void Receive(DueNotice notice) => Notify(notice.Id, DueSender.Of(notice, services.Scheduler.Now));

    /// <summary>
    /// Whether the message of a notice has failed, and will not run before its next notice.
    /// </summary>
    public bool AwaitsRetry(DueNotice message)
    {
        var prefix = MessageKeys.PrefixOf(message.Key);
        lock (_gate)
            return services.Attempts.AwaitsRetry(new(message.Token, message.Due))
                && services.Reports.Of(message.Id).IsCompleted
                && !_waiting.ContainsKey((message.Id, prefix))
                && _busy.GetValueOrDefault(message.Id)?.HasSender(prefix) != true;
    }

    /// <summary>Call it at each of the instance's <see cref="InstanceServices.Ticks"/>.</summary>
    /// <param name="isShortOfMemory">Whether to drop the older idle aggregates now.</param>
    public void Tick(bool isShortOfMemory)
    {
        lock (_gate)
        {
            if (_busy.Count > 0)
            {
                services.Instance.Ticks.Wake();
                Loops.ForEach(loop => loop.Tick());
            }

            if (!isShortOfMemory && services.Scheduler.Now - _generationStart < Generation) return;

            if (_waiting.Count == 0) _waiting.TrimExcess();
            _old = _young;
            _young = new(StringComparer.Ordinal);
            _generationStart = services.Scheduler.Now;
        }
    }

    /// <summary>Lists the handlers and loads that have been running for at least the given time.</summary>
    public List<(string Id, string Text, bool IsLoad)> FindSlowerThan(TimeSpan limit)
    {
        lock (_gate)
            return
            [
                .. _busy.SelectMany(busy => busy.Value.Running().Where(one => one.Duration >= limit).Select(
                    one => (
                        busy.Key, $"{one.Subject} has run for {(int)one.Duration.TotalSeconds} s.",
                        one.IsLoad))),
            ];
    }

    /// <summary>Stops accepting requests, and completes when the running rounds have ended.</summary>
    public Task DrainAsync()
    {
        lock (_gate)
        {
            _drained ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _waiting.Clear();
            Loops.ForEach(loop => loop.Drain());

            // Release the permits here, because a round that has not started would never release its permit.
            foreach (var busy in _busy.Values) busy.Permit?.Dispose();
            return _busy.Count == 0 ? Task.CompletedTask : _drained.Task;
        }
    }

    /// <summary>Replies to all requests now. A write that has begun may still be stored.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _ = DrainAsync();
            Loops.ForEach(loop => loop.Stop());
            _busy.Clear();
        }
    }

    private void Notify(string id, DueSender sender)
    {
        lock (_gate)
        {
            if (_drained is not null) return;

            if (_waiting.Remove((id, sender.Prefix), out var earlier)) sender = earlier.Join(sender);
            if (_busy.TryGetValue(id, out var busy))
                busy.Commands.Add(sender);
            else if (earlier is not null || services.Backlog.TryAdd(QueueOf(id, sender), id, PostWake))
                _waiting[(id, sender.Prefix)] = sender;
        }
    }

    private NoticeBacklog.QueueKey QueueOf(string id, DueSender sender) =>
        new(sender.Prefix, NeedsLoad: !_young.ContainsKey(id) && !_old.ContainsKey(id));

    // While the notice waited, a request or another sender may have activated the aggregate, or the shard may
    // have drained.
    private void OnPermit(string id, string prefix, IDisposable permit)
    {
        lock (_gate)
        {
            if (_waiting.Remove((id, prefix), out var sender) && !_busy.ContainsKey(id))
                Wake(id).Commands.Permit = permit;
            else
                permit.Dispose();
            if (sender is not null) _busy[id].Commands.Add(sender);
        }
    }

    private Busy Wake(string id)
    {
        if (_busy.TryGetValue(id, out var busy)) return busy;

        services.Instance.Ticks.Wake();
        if (!_young.Remove(id, out var cached)) _old.Remove(id, out cached);
        return _busy[id] = new Busy(this, new StateCache(id, cached, services), services);
    }

    // An id without events is not cached: it loads with one read, and scans of unknown ids then use no
    // memory.
    private void OnIdle(StateCache cache)
    {
        _busy.Remove(cache.Id);
        if (cache.Current is { Highest: > 0 } state) _young[cache.Id] = state;
        if (_busy.Count == 0) _drained?.TrySetResult();
    }

    /// <summary>An aggregate with open requests or messages.</summary>
    private sealed class Busy(AggregateShard shard, StateCache cache, EngineServices services)
    {
        private CommandLoop? _commands;
        private QueryLoop? _queries;

        public CommandLoop Commands =>
            _commands ??= new(cache, services, shard._gate, OnLoopIdle, shard.NotifyAgain);

        public IEnumerable<RoundLoop> Loops => new RoundLoop?[] { _commands, _queries }.OfType<RoundLoop>();

        public IDisposable? Permit => _commands?.Permit;

        public bool HasSender(string prefix) => _commands?.HasSender(prefix) == true;

        public void Add(AggregateRequest request, TypedBytes body, Action<AggregateReply> reply)
        {
            RoundLoop loop = request.Kind == InputKind.Query
                ? _queries ??= new(cache, services, shard._gate, OnLoopIdle)
                : Commands;
            cache.OnCaller();
            loop.Add(request, body, reply);
        }

        public IEnumerable<(string Subject, TimeSpan Duration, bool IsLoad)> Running()
        {
            foreach (var loop in Loops)
                if (loop.Handler is { } handler) yield return (handler.Subject, handler.Duration, false);
            if (cache.LoadsSince is { } since)
                yield return (
                    $"The load of the {services.Type.Describe(cache.Id)}", services.Scheduler.Now - since,
                    true);
        }

        private void OnLoopIdle()
        {
            // Release the permit, in case the round ran out of memory before it could do so.
            if (_commands is { IsIdle: true }) Permit?.Dispose();
            if (_commands?.IsIdle != false && _queries?.IsIdle != false) shard.OnIdle(cache);
        }
    }
}
