using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>
/// Sends the requests and notices of one shard to its home, or to a stand-in while the home is unreachable.
/// A handler that is asynchronous or has services may have side effects, and a paused home may still be
/// running it. So its requests go to a stand-in only after the home's connection has closed. Thread-safe.
/// </summary>
internal sealed class ShardRoute(int shard, EngineServices services, CallTable calls, IShardNetwork network)
{
    // Keeps a new call from overtaking the open calls while they are rerouted.
    private readonly Lock _gate = new();

    // For each id, the first open command that may have side effects, while the shard has more than one
    // route. A later command on another route would overtake it, and the conflict would make its handler run
    // again.
    private readonly Dictionary<string, (long CallId, string? StandIn)> _firstEffects =
        new(StringComparer.Ordinal);

    // True if any message handler may have side effects, because a notice also runs its sender's other
    // messages.
    private readonly bool _noticesHaveEffects = services.Type.HasServices || services.Type.HasAsyncMessages;

    // While Akka moves a shard, a write at a stand-in would cause a conflict at the old home, and so run a
    // handler with side effects again.
    private readonly bool _mayWriteWithEffects = services.Type.HasServices
        || services.Type.IsAsyncByInput.Any(one => one is { Key.Kind: not InputKind.Query, Value: true });

    // The result of the last Update. Both stand-ins are null while the home is reachable.
    private bool _isUnreachable;
    private string? _standIn;
    private string? _standInForEffects;

    public HomeWatch Home { get; } = new(shard, network);

    /// <summary>Why the shard has had no home for long; otherwise null.</summary>
    public string? Problem { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Whether <see cref="Update"/> has work, even if no call is diverted.</summary>
    public bool NeedsUpdate
    {
        get
        {
            lock (_gate) return Home.IsUnreachable || !HasOneRoute;
        }
    }

    private AtHome ToHome => field ??= new(this);

    private bool HasOneRoute => !_isUnreachable && _firstEffects.Count == 0;

    private string? StandInForNotices => _noticesHaveEffects ? _standInForEffects : _standIn;

    public void Send(OpenCall call)
    {
        lock (_gate) Transmit(call);
    }

    public void Send(DueNotice notice)
    {
        Home.OnNotice();
        network.Send(shard, notice, StandInOf(notice));
    }

    public Task<bool> AwaitsRetryAsync(DueNotice message)
    {
        Home.OnNotice();
        return network.AwaitsRetryAsync(shard, message, StandInOf(message));
    }

    /// <summary>Chooses the stand-ins according to the home's state, and reroutes the open calls.</summary>
    /// <returns>
    /// Whether notices may have been lost, and can now be resent to a new stand-in or to the home.
    /// </returns>
    public bool Update(StandInSearch standIns)
    {
        var needsStandIn = Home.IsUnreachable && !(_mayWriteWithEffects && Home.MayBeMoving);
        var standIn = Home.Detour ?? (needsStandIn ? standIns.Choose(shard, mustAnswer: true) : null);
        var forEffects =
            Home.State == HomeState.Closed ? standIns.Choose(shard, mustAnswer: false) : Home.Detour;
        lock (_gate)
        {
            var (wasUnreachable, before) = (_isUnreachable, StandInForNotices);
            (_isUnreachable, _standIn, _standInForEffects) = (Home.IsUnreachable, standIn, forEffects);
            _firstEffects.Clear();
            foreach (var call in calls.OldestFirst(one => (one.Route as CallRoute)?.Shard == this))
            {
                // A call whose stand-in is gone no longer has to stay there.
                if (call.Route is AtStandIn(_, var last) && last != Home.Detour && !standIns.Has(last))
                    call.Route = new HeldBack(this);
                if (RouteOf(call) is not HeldBack and var route && call.TryReroute(route)) Transmit(call);
            }

            if (standIn is null && !_firstEffects.Values.Any(first => first.StandIn is not null))
                _firstEffects.Clear();
            return StandInForNotices is { } after
                ? after != before
                : wasUnreachable && !_isUnreachable && before is null;
        }
    }

    // Every attempt is sent from here, under the lock.
    private void Transmit(OpenCall call)
    {
        if (network.Refusal is { } refusal)
        {
            call.OnReply(new(call.Request.CallId, Attempts: 1, refusal));
            return;
        }

        var route = call.Route = HasOneRoute && call.Route is (null or AtHome) ? ToHome : RouteOf(call);
        if (route is HeldBack) call.OnHeldBack();
        else network.Send(shard, call.Request, (route as AtStandIn)?.Instance);
    }

    private string? StandInOf(DueNotice notice)
    {
        lock (_gate)
            return _firstEffects.TryGetValue(notice.Id, out var first) ? first.StandIn : StandInForNotices;
    }

    private CallRoute RouteOf(OpenCall call)
    {
        var request = call.Request;
        var hasEffects = HasEffects(request);

        // The stand-in may be running the handler, so the call stays there when the home returns.
        var standIn = hasEffects ? (call.Route as AtStandIn)?.Instance ?? _standInForEffects : _standIn;
        if (request.Kind == InputKind.Command)
        {
            if (hasEffects) _firstEffects.TryAdd(request.Id, (request.CallId, standIn));
            if (_firstEffects.TryGetValue(request.Id, out var first)
                && first.CallId < request.CallId && first.StandIn != standIn)
                return new HeldBack(this);
        }

        return standIn is null ? ToHome : new AtStandIn(this, standIn);
    }

    private bool HasEffects(AggregateRequest request)
    {
        var names = services.Instance.Values.Serializer.Names;
        var input = request.Body is { } body ? names.Find(body.Name) : null;
        return services.Type.HasServices || services.Type.IsAsync(request.Kind, input);
    }
}
