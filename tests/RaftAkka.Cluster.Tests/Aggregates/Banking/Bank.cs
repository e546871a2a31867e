using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Delivering;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Banking;

/// <summary>
/// One seed's bank: three instances with wrong clocks, their customers, and a fraud check that fails for a
/// while. In a stormy seed, instances also crash, and their network loses messages. In an operated one,
/// the fraud check has a limit, and a <see cref="BankOperator"/> acts at random.
/// </summary>
internal sealed class Bank : IBankNetwork, IBankServices
{
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1.5);

    private const int ChecksPerSecond = 12;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(20);
    private static readonly double[] SkewSeconds = [0, -0.1, 0.1, -60, -86_400, 86_400];
    private static readonly string[] Ids = ["ann", "bob", "cy", "di", Account.Picky];

    private static readonly ReminderSettings Reminders =
        new("", MaxRate: 1_000, 4 * Tick, 8 * Tick, MaxPending: 10_000, new Dictionary<string, string>());

    private readonly SimulatedCluster<BankJournal> _cluster;
    private readonly BankSetup _setup;
    private readonly bool _isStormy;
    private readonly bool _isOperated;
    private readonly Queue<TimeSpan> _recentChecks = [];
    private readonly Dictionary<string, int> _failures = [];
    private readonly List<BankInstance> _running = [];
    private readonly HashSet<string> _erasing = [];
    private readonly Dictionary<string, TimeSpan> _checksFailUntil = [];
    private SimulatedUser? _world;
    private int _busyCustomers;

    public Bank(
        SimulatedCluster<BankJournal> cluster, VirtualInstance instance, bool isStormy, DeliveryBug bug,
        HashSet<string> seen, bool isOperated)
    {
        (_cluster, _isStormy, _isOperated) = (cluster, isStormy, isOperated);
        var options = new AggregateOptions("account") { CallTimeout = CallTimeout };
        if (isOperated)
        {
            options.HandlerTimeout = TimeSpan.FromSeconds(0.5);
            if (bug != DeliveryBug.HasNoLimit) options.Limit<CheckedCredit>(concurrent: 2, ChecksPerSecond);
        }

        _setup = new BankSetup(instance, Network: this, Services: this, options, Reminders, bug);
        Judge = new BankJudge(cluster.Require, instance.Payloads, Reminders, () => Now)
        {
            JudgesLateness = !isStormy && !isOperated,
            Seen = seen,
        };
        cluster.AddUsers(3, RunInstanceAsync);
        cluster.AddUsers(3, ServeCustomerAsync);
        if (isOperated) cluster.AddUsers(1, new BankOperator(seen, () => _running.Count > 0).RunAsync);
    }

    public BankJudge Judge { get; }

    private TimeSpan Now => _world!.Clock.GetElapsedTime(0);

    public void ToHome(string id, Action<AggregateShard> arrive)
    {
        if (_isStormy && _world!.Random.Next(40) == 0) return;

        var delay = TimeSpan.FromMilliseconds(2 * _world!.Random.NextDouble());
        _world.Clock.CreateTimer(_ => Arrive(), null, delay, Timeout.InfiniteTimeSpan);

        void Arrive()
        {
            if (_running.Count > 0) arrive(_running[Array.IndexOf(Ids, id) % _running.Count].Shard);
        }
    }

    public async Task CheckAsync(HandlerContext context)
    {
        var failures = _failures.GetValueOrDefault(context.IdempotencyKey);
        if (!_isStormy)
            _cluster.Require(BankJudge.CountsFailures, context.Attempt <= failures + 1, $"{context.Attempt}");
        if (_isOperated && !_isStormy) JudgePace();
        await _world!.DelayAsync(BankJudge.CheckTime);
        if (Now >= _checksFailUntil.GetValueOrDefault(context.Id)) return;
        if (_isOperated && _world.Random.Next(3) == 0) throw new RetryAfterException(2 * Tick);

        _failures[context.IdempotencyKey] = _failures.GetValueOrDefault(context.IdempotencyKey) + 1;
        Judge.OnCheckFailed(context.Id);
        throw new IOException("The fraud check is down.");
    }

    public void OnInterest(DateTimeOffset night, DateTimeOffset nextNight)
    {
        _cluster.Require(BankJudge.RunsOnce, nextNight > night, $"{night:O} schedules {nextNight:O}");
        Judge.Seen.Add("interest");
    }

    // The way from the journal to a handler varies by some milliseconds.
    private void JudgePace()
    {
        _recentChecks.Enqueue(Now);
        while (Now - _recentChecks.Peek() >= TimeSpan.FromSeconds(1) - Tick) _recentChecks.Dequeue();
        _cluster.Require(BankJudge.KeepsPace, _recentChecks.Count <= ChecksPerSecond, "too many checks");
    }

    // It outlasts the faults, until all messages have arrived.
    private async Task RunInstanceAsync(SimulatedUser user)
    {
        if (_world is null) _setup.Options.FailEraseIfMessagesPending = user.Random.Next(3) == 0;
        _world ??= user;
        TimeSpan? faultsEnd = null;
        while (!IsOver())
        {
            var clock = new SkewedClock(user.Clock) { Skew = TimeSpan.FromSeconds(user.Pick(SkewSeconds)) };
            var instance = new BankInstance(_setup, user.Client, clock, user.Random);
            _running.Add(instance);
            using var keepAlive = _isStormy ? null : CalmSeed.KeepConnections(user);
            do
            {
                await user.DelayAsync(Tick);
                Judge.CheckLateness();
            }
            while (!IsOver() && !(_isStormy && faultsEnd is null && user.Random.Next(60) == 0));

            _running.Remove(instance);
            if (_isOperated) instance.Crash();
            else instance.Dispose();
            await instance.Running;
        }

        bool IsOver()
        {
            if (!user.Stopping.IsCancellationRequested) return false;

            // The clocks of simulated servers can drift apart by any time, and take the due times along.
            faultsEnd ??= Now;
            var isLate = Now - faultsEnd > DrainTimeout;
            _cluster.Require(BankJudge.IsOnTime, !isLate || _isStormy, $"{Judge.PendingCount} are pending");
            return isLate || (_busyCustomers == 0 && Judge.PendingCount == 0);
        }
    }

    private async Task ServeCustomerAsync(SimulatedUser user)
    {
        // An instance needs a moment for its first claim, as it needs one to join its cluster.
        await user.DelayAsync((_running.Count < 3 ? 4 : 1) * Tick, user.Stopping);
        var id = user.Pick(Ids);
        if (_running.Count < 3 || _erasing.Contains(id)) return;

        _busyCustomers++;
        try
        {
            await ActAsync(user, user.Pick(_running), id);
        }
        catch (AggregateCallException e)
        {
            Judge.Seen.Add($"{e.Failure}");
        }
        finally
        {
            _busyCustomers--;
        }
    }

    private async Task ActAsync(SimulatedUser user, BankInstance instance, string id)
    {
        var luck = user.Random.Next(20);
        if (luck == 0) _checksFailUntil[id] = Now + (user.Pick(0.3, 1, 2.5) * TimeSpan.FromSeconds(1));
        if (luck == 1) await instance.ExecuteAsync(id, new StartInterest());
        if (luck < 2 || id == Account.Picky) return;

        var credits = luck == 2 && Judge.PendingCount < 40 ? 40 : 1;
        var transfer = new Transfer([user.Pick(Ids)], credits, IsChecked: luck < (_isOperated ? 12 : 8));
        await instance.ExecuteAsync(id, new Deposit(credits));
        await instance.ExecuteAsync(id, transfer);
        if (user.Random.Next(6) == 0 && _erasing.Add(id)) await EraseAsync(instance, id);
    }

    private async Task EraseAsync(BankInstance instance, string id)
    {
        Judge.OnEraseBegun(id);
        try
        {
            await instance.EraseAsync(id);
            Judge.OnEraseEnded(id, null);
        }
        catch (CommandNotAppliedException e) when (e.InnerException is EraseRefusedException)
        {
            Judge.OnEraseRefused(id);
        }
        catch (RaftClientException)
        {
            Judge.OnEraseUnknown(id);
        }
        finally
        {
            _erasing.Remove(id);
        }
    }
}
