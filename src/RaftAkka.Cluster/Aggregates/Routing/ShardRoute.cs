using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>A call whose last attempt has not gone to its shard's home.</summary>
internal abstract record Diverted(ShardRoute Shard) : ICallRoute
{
    public string? Problem => Shard.Home.Problem;

    public void OnReply()
    {
    }
}

internal sealed record AtStandIn(ShardRoute Shard, string Instance) : Diverted(Shard);

/// <summary>The call waits at its caller, for an earlier command of its id.</summary>
internal sealed record HeldBack(ShardRoute Shard) : Diverted(Shard);

/// <summary>
/// Sends the requests and notices of one shard to its home, or to a stand-in while the home is silent. A
/// handler that awaits or has services may call other services, and a paused home may be running it. So its
/// requests only go to a stand-in after the home's connection has closed. Thread-safe.
/// </summary>
internal sealed class ShardRoute(int shard, EngineServices services, IShardNetwork network)
{
    // It keeps a new call behind the open ones while those are sent again.
    private readonly Lock _gate = new();

    // The first open command with effects of each id, while the shard has more than one way. A later command
    // at another place would overtake it, and the conflict would make its handler run again.
    private readonly Dictionary<string, (long CallId, string? StandIn)> _firstEffects =
        new(StringComparer.Ordinal);

    // A notice brings its sender's other messages along, whatever their handlers.
    private readonly bool _noticesHaveEffects = services.Type.HasServices
        || services.Type.IsAsyncByInput.Any(one => one is { Key.Kind: InputKind.Message, Value: true });

    // While Akka moves a shard, a write at a stand-in would make such a handler at the old home run again.
    private readonly bool _mayWriteWithEffects = services.Type.HasServices
        || services.Type.IsAsyncByInput.Any(one => one is { Key.Kind: not InputKind.Query, Value: true });

    private bool _isSilent;
    private string? _standIn;
    private string? _standInForEffects;

    public HomeWatch Home { get; } = new(shard, network);

    /// <summary>Whether all goes to the home, and <see cref="Update"/> has nothing to undo.</summary>
    public bool HasOneWay
    {
        get
        {
            lock (_gate) return !_isSilent && _firstEffects.Count == 0;
        }
    }

    private string? StandInForNotices => _noticesHaveEffects ? _standInForEffects : _standIn;

    public void Send(OpenCall call)
    {
        lock (_gate)
        {
            var route = call.Route = HasOneWay && call.Route is not Diverted ? Home : RouteOf(call);
            if (route is HeldBack) call.OnHeldBack();
            else network.Send(shard, call.Request, (route as AtStandIn)?.Instance);
        }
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

    /// <summary>Follows the state of the home, and sends each call again whose way has changed.</summary>
    /// <param name="standIns">The instances that can stand in.</param>
    /// <param name="findCalls">Lists the shard's open calls, the oldest first.</param>
    /// <returns>Whether notices may be lost, and now have a way: a new stand-in, or a home.</returns>
    public bool Update(StandInSearch standIns, Func<ShardRoute, List<OpenCall>> findCalls)
    {
        var passesOver = Home.IsSilent && !(_mayWriteWithEffects && Home.MayBeMoving);
        var standIn = Home.Detour ?? (passesOver ? standIns.Choose(shard, mustAnswer: true) : null);
        var forEffects = Home.IsClosed ? standIns.Choose(shard, mustAnswer: false) : Home.Detour;
        lock (_gate)
        {
            var (wasSilent, before) = (_isSilent, StandInForNotices);
            (_isSilent, _standIn, _standInForEffects) = (Home.IsSilent, standIn, forEffects);
            _firstEffects.Clear();
            foreach (var call in findCalls(this))
            {
                if (call.Route is AtStandIn(_, var last) && last != Home.Detour && !standIns.Has(last))
                    call.Route = new HeldBack(this);
                if (RouteOf(call) is not HeldBack and var route && !route.Equals(call.Route)) call.Attempt();
            }

            if (standIn is null && !_firstEffects.Values.Any(first => first.StandIn is not null))
                _firstEffects.Clear();
            return StandInForNotices is { } after
                ? after != before
                : wasSilent && !_isSilent && before is null;
        }
    }

    private string? StandInOf(DueNotice notice)
    {
        lock (_gate)
            return _firstEffects.TryGetValue(notice.Id, out var first) ? first.StandIn : StandInForNotices;
    }

    private ICallRoute RouteOf(OpenCall call)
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

        return standIn is null ? Home : new AtStandIn(this, standIn);
    }

    private bool HasEffects(AggregateRequest request)
    {
        var names = services.Instance.Values.Serializer.Names;
        var input = request.Body is { } body ? names.Find(body.Name) : null;
        return services.Type.HasServices || services.Type.IsAsync(request.Kind, input);
    }
}
