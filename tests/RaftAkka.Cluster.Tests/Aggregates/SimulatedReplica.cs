using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Tests.Together;
using RaftAkka.Server.Reads;
using RaftAkka.TestKit.Users;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Cluster.Tests.Aggregates;

/// <summary>
/// The replica from which a simulated home loads. It has the real views and the real barrier of one server,
/// but lags as far as a replica may: it catches up only when a barrier passes, and now and then by chance.
/// </summary>
internal sealed class SimulatedReplica
{
    /// <summary>A home has read a state that its server had left behind.</summary>
    public const string LaggingLoad = "lagging load";

    private readonly Lock _gate = new();
    private readonly SimulatedServer _server;
    private readonly Random _random;
    private readonly FrozenViews _frozen;
    private readonly ReadRounds _rounds;
    private (ILocalJournal? Journal, long Epoch) _source;
    private long? _offset;

    public SimulatedReplica(EngineServices home, SimulatedServer server, HashSet<string> seen)
    {
        (_server, _random) = (server, home.Scheduler.Random);
        _frozen = new FrozenViews(frozen =>
        {
            if (frozen.State is not null && _source.Journal!.LastOffset != _offset) seen.Add(LaggingLoad);
        });
        _rounds = new ReadRounds(StartBarrier, home.Scheduler, _gate);
        home.Storing.Replica = new(home.Storing, _frozen.Views, _rounds);
        CatchUp();
    }

    /// <summary>A planted bug: the home takes a local load for a confirmed one.</summary>
    public bool SkipsBarrier { get; init; }

    public static ILocalJournal JournalOf(SimulatedServer server) =>
        (ILocalJournal)((ObservedMachine)server.Machine).Inner;

    /// <returns>False if the server is down.</returns>
    public static bool TryStartBarrier(SimulatedServer server, IBarrierWaiter waiter)
    {
        if (server.Receiver(forPeers: true) is not var (host, actor)) return false;

        host.Run(new LocalBarrier(((ExtendedActorSystem)host.System).Provider, actor, waiter).Send);
        return true;
    }

    public void Tick()
    {
        lock (_gate) _rounds.Tick();
        if (_random.Next(10) == 0) CatchUp();
    }

    private void StartBarrier(IBarrierWaiter waiter)
    {
        if (!SkipsBarrier && TryStartBarrier(_server, new CatchingUp(this, waiter))) return;

        waiter.OnBegin();
        waiter.OnEnd(hasPassed: SkipsBarrier);
    }

    private void CatchUp()
    {
        if (!_server.IsUp) return;

        var journal = JournalOf(_server);
        if (_source != (journal, journal.Feed.Views.Epoch)) _frozen.Views.OnReplaced();
        (_source, _offset) = ((journal, journal.Feed.Views.Epoch), journal.LastOffset);
        _frozen.State = journal.TryOpenView();
    }

    private sealed class CatchingUp(SimulatedReplica replica, IBarrierWaiter waiter) : IBarrierWaiter
    {
        public void OnBegin() => waiter.OnBegin();

        public void OnEnd(bool hasPassed)
        {
            if (hasPassed) replica.CatchUp();
            waiter.OnEnd(hasPassed && replica._server.IsUp);
        }
    }
}
