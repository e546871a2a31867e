using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Dispatch;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Dispatch;

public sealed class SleepingSchedulerTests : IDisposable
{
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(25);

    private readonly SleepingScheduler _scheduler = new(ConfigurationFactory.Default(), NoLogger.Instance);

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public void Servers_and_clients_with_their_own_actor_systems_use_it() => Assert.All(
        [ReferenceConfig.Node, ClientSystem.ConfigOf(null, Config.Empty)],
        config => Assert.Equal(
            typeof(SleepingScheduler), Type.GetType(config.GetString("akka.scheduler.implementation"))));

    [Fact]
    [Needs(Need.RealTime)]
    public async Task An_earlier_timer_ends_the_sleep_for_a_later_one_and_is_never_early()
    {
        var never = _scheduler.AfterAsync(TimeSpan.MaxValue);

        for (var round = 0; round < 3; round++)
        {
            var start = _scheduler.HighResMonotonicClock;
            await _scheduler.AfterAsync(Moment).WaitAsync(Patience.Limit);
            Assert.True(_scheduler.HighResMonotonicClock - start >= Moment);
        }

        Assert.False(never.IsCompleted);
    }

    [Fact]
    [Needs(Need.RealTime)]
    public async Task An_action_that_throws_stops_no_timer()
    {
        var runs = 0;

        _scheduler.RunEvery(Moment, () => throw new InvalidOperationException($"{++runs}"));

        await Within.Eventually("it has run three times", () => Volatile.Read(ref runs) >= 3);
    }

    // An application's timer may block on a call of a client.
    [Fact]
    [Needs(Need.RealTime)]
    public async Task An_action_can_wait_for_an_actor_that_runs_on_its_senders_thread()
    {
        var system = ActorSystem.Create("timers", ReferenceConfig.Default.WithFallback(Patience.Akka));
        var echo = system.ActorOf(Props.Create<Echo>().WithDispatcher(CallerRunsDispatcher.Name));
        var answered = new TaskCompletionSource<bool>();
        await echo.Ask<string>("started", Patience.Limit);

        _scheduler.RunAfter(
            Moment, () => answered.SetResult(echo.Ask<string>("hello").Wait(Patience.Limit)));

        Assert.True(await answered.Task);
        await system.Terminate();
    }

    [Theory, InlineData(0, true), InlineData(1, false)]
    [Needs(Need.RealTime)]
    public async Task A_message_gets_a_run_queue_on_the_timers_thread_unless_work_waits_for_the_pool(
        int waiting, bool hasQueue)
    {
        using var scheduler = new SleepingScheduler(ConfigurationFactory.Default(), NoLogger.Instance)
        {
            WaitingOnPool = () => waiting,
        };
        var (receiver, after) = (new Receiver(), new TaskCompletionSource<bool>());

        ((IScheduler)scheduler).ScheduleTellOnce(Moment, receiver, "beat", ActorRefs.NoSender);
        scheduler.RunAfter(Moment, () => after.SetResult(RunQueue.Current is not null));

        Assert.False(await after.Task.WaitAsync(Patience.Limit));
        Assert.Equal(hasQueue, receiver.HadQueue);
        Assert.Equal(hasQueue, receiver.IsFlushed);
        Assert.Equal((true, false), (receiver.WasOnTimerThread, TimerThread.IsCurrent));
    }

    [Theory]
    [InlineData(1010, 1000, 1500), InlineData(1500, 500, 1500)]
    [InlineData(1010, 100, 1010), InlineData(1010, null, 1010)]
    public void Only_timers_that_repeat_slowly_wait_for_a_shared_phase(int due, int? interval, int first) =>
        Assert.Equal(
            TimeSpan.FromMilliseconds(first),
            SleepingScheduler.FirstRun(
                TimeSpan.FromMilliseconds(due), interval * TimeSpan.FromMilliseconds(1)));

    [Fact]
    [Needs(Need.RealTime)]
    public async Task The_end_runs_the_remaining_timers_once_and_refuses_new_ones()
    {
        var (runs, hour) = (0, TimeSpan.FromHours(1));
        _scheduler.RunEvery(hour, () => runs++);
        _scheduler.RunAfter(hour, () => runs += 10).Cancel();
        var last = _scheduler.AfterAsync(2 * hour);

        _scheduler.Dispose();

        await last.WaitAsync(Patience.Limit);
        Assert.Equal(1, runs);
        Assert.Throws<SchedulerException>(() => _scheduler.RunAfter(Moment, () => { }));
    }

    private sealed class Receiver : ICanTell, RunQueue.IBufferedOutput
    {
        public bool? HadQueue { get; private set; }

        public bool IsFlushed { get; private set; }

        public bool WasOnTimerThread { get; private set; }

        public void Tell(object message, IActorRef sender)
        {
            (HadQueue, WasOnTimerThread) = (RunQueue.Current is not null, TimerThread.IsCurrent);
            RunQueue.Current?.FlushOnDrain(this);
        }

        public void Flush() => IsFlushed = true;
    }

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
