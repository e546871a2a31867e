using Akka.Actor;
using Akka.Event;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Persistence.Storage;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>
/// The real delivery on the simulator's clock, against simulated servers.
/// </summary>
public sealed class SimulatedDeliveryTests(ITestOutputHelper output) : IDisposable
{
    private const string Queue = "mailer";
    private const string NoneEarly = "no reminder comes early";
    private const string NoneLost = "a reminder is pending until it is handled";
    private const string BrakeHolds = "the brake limits the unacknowledged reminders";
    private const int Limit = 10, Batch = 4, Share = Limit / 5;

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly ReminderSettings Settings =
        new("", MaxRate: 10 * Batch, 5 * Second, 300 * Second, 1000, new Dictionary<string, string>())
        {
            UnacknowledgedMax = Limit,
            StallCreditBytes = 0,
        };

    private static readonly ReminderSettings WithCredit = Settings with { StallCreditBytes = 100_000 };

    // Only for its serializers.
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "simulated", "akka { loglevel = OFF, stdout-loglevel = OFF }");
    private int _delivered;
    private int _braked;

    public enum PlantedBug { None, ClockIsAhead, AcknowledgesBeforeSending, NoBrake }

    [Fact]
    public void No_reminder_is_early_or_lost_and_the_brake_holds()
    {
        var seeds = Sweep.Of(whole: 200, part: 3);

        var report = Run(seeds, PlantedBug.None);

        output.WriteLine($"{report}, {_delivered} delivered, {_braked} at the limit");
        Assert.True(report.Elections > seeds && _delivered > 20 * seeds && _braked > 0);
    }

    [Theory]
    [InlineData(PlantedBug.ClockIsAhead, NoneEarly)]
    [InlineData(PlantedBug.AcknowledgesBeforeSending, NoneLost)]
    [InlineData(PlantedBug.NoBrake, BrakeHolds)]
    [Needs(Need.LongRun)]
    public void The_simulator_catches_a_planted_bug(PlantedBug bug, string promise)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Run(20, bug));

        Assert.Contains(promise, broken.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Reminders_that_nobody_acknowledges_hold_up_others_only_for_a_while() => RunAlone(async node =>
    {
        await node.ScheduleAsync("ignored", Limit + Batch);
        await node.WaitAsync(12 * Second);
        await node.ScheduleAsync("wanted", 100);

        await node.HandleAsync(15 * Second, 0.01 * Second, one => one.Key.StartsWith('w'));

        Assert.Equal(100, node.Acknowledged);
    });

    [Fact]
    public void A_slow_recipient_gets_few_retries() => RunAlone(async node =>
    {
        await node.ScheduleAsync("slow", Limit - 1);

        await node.HandleAsync(60 * Second, 4 * Second, _ => true);

        // Without the brake, 8 retries follow after 5 s, 6 after 15 s, and 1 after 35 s.
        Assert.InRange(node.Sent - (Limit - 1), 1, 3 * Share);
        Assert.Empty(await node.Store.ListAsync(new(Queue, ""), 9, default).ToListAsync());
    });

    [Fact]
    public void A_stuck_recipient_gets_a_share_more_after_each_doubled_wait() => RunAlone(async node =>
    {
        await node.ScheduleAsync("stuck", 100);

        await node.WaitAsync(30 * Second);

        // The write-offs are after 5 s and 15 s.
        Assert.Equal(12 + (2 * Batch), node.Sent);
    });

    [Fact]
    public void A_recipient_that_acknowledges_late_gets_all_reminders_after_one_pause() => RunAlone(
        async node =>
        {
            await node.ScheduleAsync("collected", 100);

            await node.WaitAsync(9 * Second);

            Assert.Equal(100, node.Received);
        },
        WithCredit);

    [Fact]
    public void A_stuck_recipient_gets_the_credit_only_once() => RunAlone(
        async node =>
        {
            await node.ScheduleAsync("stuck", 400);

            await node.WaitAsync(60 * Second);

            // The credit covers 150 of these, and the rest is the limit and a few write-offs.
            Assert.InRange(node.Received, 150, 150 + (4 * Limit));
        },
        WithCredit);

    public void Dispose() => _system.Dispose();

    private static async Task ScheduleAsync(ReminderStore store, IEnumerable<string> keys, TimeSpan delay)
    {
        var edits = keys.Select(key =>
        {
            var target = new StoredReminder(Queue, key);
            var reminder = target with
            {
                Token = key.Aggregate(0L, (hash, letter) => (hash * 131) + letter) & long.MaxValue,
                Due = (store.Now + delay).UtcTicks,
                Message = store.WriteMessage(target, "hello"),
            };
            return new ReminderEdit(ReminderAction.ScheduleKnown, reminder);
        });
        await store.ChangeAsync(ReminderEdit.Encode(edits), default);
    }

    private ReminderStore StoreOf(SimulatedUser user, ReminderSettings settings, TimeSpan? ahead = null) =>
        new(new JournalClient(user.Client), new Payloads((ExtendedActorSystem)_system, null), settings,
            NoLogger.Instance)
        {
            Clock = user.Clock,
            TestTime = () => user.Clock.GetUtcNow() + ahead,
            DelayAsync = user.DelayAsync,
        };

    private SimulationReport Run(int seeds, PlantedBug bug) => Simulator.Run(
        () => new JournalMachine(),
        cluster =>
        {
            var handled = new HashSet<string>();
            var rounds = 0;
            cluster.AddUsers(1, async user =>
            {
                var keys = Enumerable.Range(0, user.Pick(1, 20, 40)).Select(n => $"{rounds}-{n}").ToArray();
                rounds++;
                await ScheduleAsync(StoreOf(user, Settings), keys, (0.5 + user.Random.NextDouble()) * Second);
                await user.DelayAsync(user.Random.NextDouble() * Second, user.Stopping);
                await RequireKeptAsync(user, keys);
            });
            cluster.AddUsers(2, user => RunNodeAsync(user, cluster, bug, handled));

            async Task RequireKeptAsync(SimulatedUser user, string[] keys)
            {
                await user.DelayAsync(Second, user.Stopping);
                var list = new JournalClient(user.Client).ListRemindersAsync([], long.MaxValue, default);
                var pending = await list.Select(one => one.Key).ToListAsync();
                var lost = keys.Except(pending).Except(handled).ToList();
                cluster.Require(NoneLost, lost is [], string.Join(' ', lost));
            }
        },
        new SimulationOptions { Seeds = seeds, Workers = 1 });

    // The node crashes at the end of the round, with the reminders in its recipient's mailbox.
    private async Task RunNodeAsync(
        SimulatedUser user, SimulatedCluster<JournalMachine> cluster, PlantedBug bug, HashSet<string> handled)
    {
        var settings = Settings with
        {
            MinBackoff = Second,
            UnacknowledgedMax = bug == PlantedBug.NoBrake ? int.MaxValue : Limit,
        };
        var mailbox = new Queue<Reminder>();
        var start = user.Clock.GetTimestamp();
        using var crash = new CancellationTokenSource(user.Pick(1, 2, 4) * Second, user.Clock);
        var store = StoreOf(user, settings, ahead: bug == PlantedBug.ClockIsAhead ? 0.1 * Second : null);
        var running =
            new ReminderDelivery(Queue, Send, store, settings, NoLogger.Instance).RunAsync(crash.Token);
        var work = user.Pick(0.01, 0.1, 10) * Second;
        while (!crash.IsCancellationRequested)
        {
            await user.DelayAsync(work, crash.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (crash.IsCancellationRequested || !mailbox.TryDequeue(out var reminder)) continue;

            handled.Add(reminder.Key);
            _delivered++;
            reminder.Acknowledge();
        }

        await running;

        void Send(Reminder reminder)
        {
            cluster.Require(NoneEarly, reminder.Due <= user.Clock.GetUtcNow(), $"{reminder}");
            if (bug == PlantedBug.AcknowledgesBeforeSending) reminder.Acknowledge();
            mailbox.Enqueue(reminder);

            // After a back-off, reminders may be written off, or pass to the other node.
            if (user.Clock.GetElapsedTime(start) >= settings.MinBackoff) return;

            var waiting = mailbox.Select(one => one.Key).Except(handled).Count();
            cluster.Require(BrakeHolds, waiting < Limit + Batch, $"{waiting} wait");
            if (waiting >= Limit) _braked++;
        }
    }

    private void RunAlone(Func<Node, Task> story, ReminderSettings? own = null)
    {
        var settings = own ?? Settings;
        var isTold = false;
        Simulator.Run(
            () => new JournalMachine(), cluster => cluster.AddUsers(1, RoundAsync),
            new SimulationOptions { Seeds = 1, Servers = 1, Faults = SimulatedFaults.None });
        Assert.True(isTold);

        async Task RoundAsync(SimulatedUser user)
        {
            if (isTold)
            {
                await user.DelayAsync(100 * Second, user.Stopping);
                return;
            }

            using var stop = new CancellationTokenSource();
            var node = new Node(user, StoreOf(user, settings));
            var running = new ReminderDelivery(Queue, node.Send, node.Store, settings, NoLogger.Instance)
                .RunAsync(stop.Token);
            await story(node);
            isTold = true;
            stop.Cancel();
            await running;
        }
    }

    /// <summary>A recipient with its mailbox.</summary>
    private sealed class Node(SimulatedUser user, ReminderStore store)
    {
        private readonly Queue<Reminder> _mailbox = [];
        private readonly HashSet<Guid> _acknowledged = [];

        public ReminderStore Store => store;

        public int Sent { get; private set; }

        /// <summary>The number of different reminders in the mailbox.</summary>
        public int Received => _mailbox.DistinctBy(one => one.Id).Count();

        public int Acknowledged => _acknowledged.Count;

        public void Send(Reminder reminder)
        {
            Sent++;
            _mailbox.Enqueue(reminder);
        }

        public Task ScheduleAsync(string prefix, int count) => SimulatedDeliveryTests.ScheduleAsync(
            store, Enumerable.Range(0, count).Select(n => $"{prefix}-{n}"), TimeSpan.Zero);

        public Task WaitAsync(TimeSpan time) => user.DelayAsync(time);

        public async Task HandleAsync(TimeSpan time, TimeSpan each, Predicate<Reminder> acknowledges)
        {
            for (var rest = time; rest > TimeSpan.Zero; rest -= each)
            {
                await user.DelayAsync(each);
                if (!_mailbox.TryDequeue(out var reminder) || !acknowledges(reminder)) continue;

                _acknowledged.Add(reminder.Id);
                reminder.Acknowledge();
            }
        }
    }
}
