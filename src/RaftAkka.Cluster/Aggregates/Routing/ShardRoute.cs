using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Routing;

/// <summary>A call whose last attempt has gone to the stand-in at an instance.</summary>
internal sealed record AtStandIn(ShardRoute Shard, string Instance) : ICallRoute
{
    public string? Problem => null;

    public void OnReply()
    {
    }
}

/// <summary>
/// Sends the requests and notices of one shard to its home, or to a stand-in while the home is silent. A
/// handler that awaits or has services may call other services, and a paused home may be running it. So its
/// requests only go to a stand-in after the home's connection has closed. Thread-safe.
/// </summary>
internal sealed class ShardRoute(int shard, EngineServices services, IShardNetwork network)
{
    // It keeps a new call behind the open ones while those are sent again.
    private readonly Lock _gate = new();

    // The ids whose commands with effects wait for the silent home. Their other commands wait, too: at a
    // stand-in, they would overtake those, and make their handlers run again.
    private readonly HashSet<string> _heldIds = new(StringComparer.Ordinal);

    // A notice brings its sender's other messages along, whatever their handlers.
    private readonly bool _noticesHaveEffects = services.Type.HasServices
        || services.Type.IsAsyncByInput.Any(one => one is { Key.Kind: InputKind.Message, Value: true });

    private string? _standIn;
    private string? _standInForEffects;

    public HomeWatch Home { get; } = new(shard, network);

    private string? StandInForNotices => _noticesHaveEffects ? _standInForEffects : _standIn;

    public void Send(OpenCall call)
    {
        lock (_gate)
        {
            var standIn = _standIn is null && _standInForEffects is null && call.Route is not AtStandIn
                ? null
                : StandInOf(call);
            call.Route = standIn is null ? Home : new AtStandIn(this, standIn);
            network.Send(shard, call.Request, standIn);
        }
    }

    public void Send(DueNotice notice)
    {
        Home.OnNotice();
        network.Send(shard, notice, StandInOf(notice));
    }

    public Task<bool> AwaitsRetryAsync(DueNotice message) =>
        network.AwaitsRetryAsync(shard, message, StandInOf(message));

    /// <summary>Follows the state of the home, and sends each call again whose way has changed.</summary>
    /// <param name="standIns">The instances that can stand in.</param>
    /// <param name="findCalls">Lists the shard's open calls, the oldest first.</param>
    /// <returns>Whether notices go to another stand-in than before.</returns>
    public bool Update(StandInSearch standIns, Func<ShardRoute, List<OpenCall>> findCalls)
    {
        var standIn = Home.IsSilent ? standIns.Choose(shard, mustAnswer: true) : null;
        var forEffects = Home.IsClosed ? standIns.Choose(shard, mustAnswer: false) : null;
        lock (_gate)
        {
            var before = StandInForNotices;
            (_standIn, _standInForEffects) = (standIn, forEffects);
            _heldIds.Clear();
            foreach (var call in findCalls(this))
            {
                var last = (call.Route as AtStandIn)?.Instance;
                var hasLostStandIn = last is not null && !standIns.Has(last);
                if (hasLostStandIn) call.Route = Home;
                if (StandInOf(call) != last) call.Attempt();
            }

            return StandInForNotices is { } after && after != before;
        }
    }

    private string? StandInOf(DueNotice notice)
    {
        lock (_gate) return _heldIds.Contains(notice.Id) ? null : StandInForNotices;
    }

    private string? StandInOf(OpenCall call)
    {
        var (request, type) = (call.Request, services.Type);
        var isCommand = request.Kind == InputKind.Command;
        var input =
            request.Body is { } body ? services.Instance.Values.Serializer.Names.Find(body.Name) : null;
        if (!type.HasServices && !type.IsAsync(request.Kind, input))
            return isCommand && _heldIds.Contains(request.Id) ? null : _standIn;

        // The stand-in may be running the handler, so the call stays there when the home returns.
        if (call.Route is AtStandIn last) return last.Instance;

        if (isCommand && _standIn is not null && _standInForEffects is null) _heldIds.Add(request.Id);
        return _standInForEffects;
    }
}
