using System.Collections.Immutable;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Routing;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>One instance with the real engine, router and delivery, in virtual time.</summary>
internal sealed class VirtualNode : IShardNetwork, IShardRoute, IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);

    private readonly CancellationTokenSource _stop = new();
    private readonly VirtualSharding _sharding;
    private readonly ReminderStore _store;
    private readonly CallTable _calls;
    private readonly AggregateCaller _caller;
    private readonly AggregateShard _home;
    private readonly AggregateShard _standIn;
    private readonly ITimer _ticks;

    public VirtualNode(VirtualSharding sharding, string name, IRaftClient journal, Random random)
    {
        (_sharding, Name, Clock) = (sharding, name, new PausableClock(sharding.Clock));
        Journal = new PausableJournal(journal, Clock);
        var settings = sharding.Reminders;
        var services = VirtualSharding.Instance.ServicesOf(sharding.Type, Journal, Clock, random);
        _store = VirtualSharding.Instance.StoreOf(Journal, Clock, settings);
        (_home, _standIn, _calls) = (new(services), new(services), new(services.Scheduler));
        Router = new ShardRouter(services, _calls, network: this);
        _caller = new AggregateCaller(services, _calls, Router);
        var delivery = new AggregateDelivery(services, route: this, _store, settings);
        LostNotices = new LostNotices(delivery, services, _store, settings);
        Router.Rerouted += LostNotices.Repeat;
        _ticks = Clock.CreateTimer(_ => services.Instance.Loads.Tick(), null, Tick, Tick);
        Running = delivery.RunAsync(_stop.Token);
    }

    public string Name { get; }

    public PausableClock Clock { get; }

    public PausableJournal Journal { get; }

    public ShardRouter Router { get; }

    public LostNotices LostNotices { get; }

    public Task Running { get; }

    public bool IsClosed { get; set; }

    public bool CanStandIn { get; set; } = true;

    /// <summary>The requests that have arrived at its stand-in.</summary>
    public int StoodIn { get; private set; }

    public int Probes { get; private set; }

    /// <summary>Runs for each notice of its own claims, and may end the instance.</summary>
    public Action? BeforeNotice { get; set; }

    public bool IsOpen => true;

    public Outcome? Refusal { get; set; }

    public bool CanProbe => true;

    public bool AreAllReachable => _sharding.AreAllReachable;

    public Task ExecuteAsync(string id, ICommand command) =>
        _caller.CallAsync<NoAnswer>(InputKind.Command, id, command, key: null, default);

    public Task<ImmutableList<string>> ReadAsync(string id) =>
        _caller.CallAsync<ImmutableList<string>>(InputKind.Query, id, new GetLines(), key: null, default);

    public void Notify(DueNotice notice)
    {
        BeforeNotice?.Invoke();
        Router.Notify(notice);
    }

    public Task<bool> AwaitsRetryAsync(DueNotice message) => Router.AwaitsRetryAsync(message);

    public async Task<bool> AwaitsRetryAsync(int shard, DueNotice message, string? standIn)
    {
        var answer = new TaskCompletionSource<bool>();
        _sharding.Carry(
            this, shard, standIn, to => answer.TrySetResult(to.ShardOf(standIn).AwaitsRetry(message)));
        using var timeout = Clock.CreateTimer(
            _ => answer.TrySetResult(false), null, TimeSpan.FromSeconds(1), Timeout.InfiniteTimeSpan);
        return await answer.Task.ConfigureAwait(false);
    }

    public void Send(int shard, AggregateRequest request, string? standIn)
    {
        var sent = request with { };
        _sharding.Carry(this, shard, standIn, to =>
        {
            if (standIn == to.Name) to.StoodIn++;
            to.ShardOf(standIn)
                .Receive(sent, reply => _sharding.Carry(to, this, () => _calls.OnReply(reply)));
        });
    }

    public void Send(int shard, DueNotice notice, string? standIn) =>
        _sharding.Carry(this, shard, standIn, to => to.ShardOf(standIn).Receive(notice));

    public void Probe(int shard)
    {
        Probes++;
        _sharding.Carry(
            this, shard, standIn: null, to => _sharding.Carry(to, this, () => Router.OnProbeAnswered(shard)));
    }

    public Task<ShardHome?> FindHomeAsync(int shard) =>
        Task.FromResult<ShardHome?>(_sharding.Homes[shard] switch
        {
            null => _sharding.Untold is { } home ? new UntoldHome(home.Name + VirtualSharding.Region) : null,
            { IsClosed: true } home => new ClosedHome(home.Name),
            var home => new ConnectedHome(home.Name),
        });

    public async Task<IReadOnlyList<StandIn>> FindStandInsAsync(TimeSpan timeout)
    {
        var found = _sharding.Nodes.Where(node => node is { CanStandIn: true, IsClosed: false })
            .Select(node => new StandIn(
                node.Name, node == this || (!node.Clock.IsPaused && 2 * _sharding.Latency < timeout)))
            .ToList();
        await _store.DelayAsync(
            found.TrueForAll(one => one.Answers) ? 2 * _sharding.Latency : timeout, default);
        return found;
    }

    public Task<string?> FindCauseAsync() => Task.FromResult(_sharding.Cause);

    public void Dispose()
    {
        _ticks.Dispose();
        _calls.Close();
        _stop.Cancel();
        _stop.Dispose();
        _home.Stop();
        _standIn.Stop();
        Clock.Resume();
    }

    private AggregateShard ShardOf(string? standIn) => standIn == Name ? _standIn : _home;
}
