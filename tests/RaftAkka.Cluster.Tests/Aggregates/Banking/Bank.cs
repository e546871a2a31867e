using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Reminders;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>What a seed adds to the erases, restores, retries and failed checks that each one has.</summary>
/// <param name="IsStormy">Servers fail, instances crash, and their network loses messages.</param>
/// <param name="IsOperated">The fraud check has a limit, and an operator acts on messages at random.</param>
internal sealed record BankWeather(bool IsStormy, bool IsOperated);

/// <summary>
/// One seed's bank: three instances with wrong clocks, and a network that has stand-ins and late copies.
/// </summary>
internal sealed class Bank : IBankNetwork, IBankServices
{
    public static readonly string[] Ids = ["ann", "bob", "cy", "di", Account.Picky];

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan CalmDrain = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan StormyDrain = TimeSpan.FromSeconds(4);
    private static readonly double[] SkewSeconds = [0, -0.1, 0.1, -60, -86_400, 86_400];

    private static readonly ReminderSettings Reminders =
        new("", MaxRate: 1_000, 4 * Tick, 8 * Tick, MaxPending: 10_000, new Dictionary<string, string>());

    private readonly BankSetup _setup;
    private readonly BankWeather _weather;
    private readonly FraudCheck _provider;
    private readonly BankCustomers _customers;
    private readonly List<BankInstance> _running = [];
    private readonly SimulatedCluster<BankJournal> _cluster;
    private SimulatedUser? _world;

    public Bank(
        SimulatedCluster<BankJournal> cluster, VirtualInstance instance, BankWeather weather, DeliveryBug bug,
        HashSet<string> seen)
    {
        (_cluster, _weather) = (cluster, weather);
        var options = new AggregateOptions("account") { CallTimeout = TimeSpan.FromSeconds(1.5) };
        if (weather.IsOperated)
        {
            options.HandlerTimeout = TimeSpan.FromSeconds(0.5);
            if (bug != DeliveryBug.HasNoLimit)
                options.Limit<CheckedCredit>(concurrent: 2, FraudCheck.PerSecond);
        }

        _setup = new BankSetup(instance, Network: this, Services: this, options, Reminders, bug);
        Judge = new BankJudge(cluster.Require, instance.Payloads, () => Now)
        {
            Delays = weather is (IsStormy: false, IsOperated: false)
                ? new(facts => cluster.Require(BankJudge.IsOnTime, false, facts), Reminders, () => Now)
                : null,
            Seen = seen,
        };
        _provider = new FraudCheck(Judge, weather, () => _world!);
        _customers = new BankCustomers(Judge, _provider, weather, _running);
        cluster.AddUsers(3, RunInstanceAsync);
        cluster.AddUsers(3, _customers.ServeAsync);
        cluster.AddUsers(1, new BankOperator(Judge, weather, () => _running.Count > 0).RunAsync);
        cluster.AtEnd(BankJudge.StaysErased, journal => journal.CheckState());
    }

    public BankJudge Judge { get; }

    public bool HandlesErased => Judge.HandlesErased || _setup.Bug == DeliveryBug.DeliversToErasedId;

    private TimeSpan Now => _world!.Clock.GetElapsedTime(0);

    public void ToHome(string id, Action<AggregateShard> arrive)
    {
        if (_weather.IsStormy && _world!.Random.Next(40) == 0) return;

        var isStandIn = _weather.IsStormy && _world!.Random.Next(12) == 0;
        var home = Array.IndexOf(Ids, id) + 1;
        Send(isStandIn ? home + 1 : home, TimeSpan.FromMilliseconds(2 * _world!.Random.NextDouble()), arrive);
    }

    // A stand-in gets it at once, or a buffer holds it until its call has ended. Its time limit is relative.
    public void OnRequest(AggregateRequest request)
    {
        if (request.Kind != InputKind.Command || _world!.Random.Next(8) > 0) return;

        var delay = TimeSpan.FromSeconds(_world.Pick(0, 0.1, 1) * _world.Random.NextDouble());
        var copy = request with { CallId = ~request.CallId, Deadline = request.Deadline + delay };
        Send(_world.Random.Next(3), delay, shard => shard.Receive(copy, _ => { }));
    }

    public Task CheckAsync(CheckedCredit credit, HandlerContext context) =>
        _provider.RunAsync(credit.Charge!, context);

    public void OnInterest(DateTimeOffset night, DateTimeOffset nextNight)
    {
        Judge.Require(BankJudge.RunsOnce, nextNight > night, $"{night:O} schedules {nextNight:O}");
        Judge.Seen.Add("interest");
    }

    private void Send(int instance, TimeSpan delay, Action<AggregateShard> arrive)
    {
        _world!.Clock.CreateTimer(_ => Arrive(), null, delay, Timeout.InfiniteTimeSpan);

        void Arrive()
        {
            if (_running.Count > 0) arrive(_running[instance % _running.Count].Shard);
        }
    }

    // It outlasts the faults, until all messages have arrived.
    private async Task RunInstanceAsync(SimulatedUser user)
    {
        if (_world is null)
        {
            (Judge.ForcesErases, Judge.HandlesErased) = (user.Random.Next(5) == 0, user.Random.Next(3) == 0);
            _setup.Options.FailEraseIfMessagesPending = !Judge.ForcesErases;
        }

        _world ??= user;
        TimeSpan? faultsEnd = null;
        while (!IsOver())
        {
            var clock = new SkewedClock(user.Clock) { Skew = TimeSpan.FromSeconds(user.Pick(SkewSeconds)) };
            var instance = new BankInstance(_setup, user.Client, clock, user.Random);
            var server = user.Pick<SimulatedServer>([.. _cluster.World.Servers]);
            var replica = new SimulatedReplica(instance.Services, server, Judge.Seen);
            _running.Add(instance);
            using var keepAlive = _weather.IsStormy ? null : CalmSeed.KeepConnections(user);
            do
            {
                await user.DelayAsync(Tick);
                Judge.Delays?.Check();
                replica.Tick();

                // Idle accounts leave the memory, so that they load again.
                if (user.Random.Next(4) == 0) instance.Shard.Tick(isShortOfMemory: true);
            }
            while (!IsOver() && !(_weather.IsStormy && faultsEnd is null && user.Random.Next(60) == 0));

            _running.Remove(instance);
            if (_weather.IsOperated) instance.Crash();
            else instance.Dispose();
            await instance.Running;
        }

        bool IsOver()
        {
            if (!user.Stopping.IsCancellationRequested) return false;

            // The clocks of simulated servers can drift apart by any time, and take the due times along.
            faultsEnd ??= Now;
            var isLate = Now - faultsEnd > (_weather.IsStormy ? StormyDrain : CalmDrain);
            var pending = Judge.Books.Pending;
            if (isLate && !_weather.IsStormy)
                Judge.Require(BankJudge.IsOnTime, false, $"still pending: {string.Join(", ", pending)}");
            return isLate || (_customers.Busy == 0 && pending.IsEmpty);
        }
    }
}
