using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using RaftAkka.Dispatch;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Dispatch;

/// <summary>Each test makes the same calls on Akka's scheduler and on ours, and expects the same.</summary>
[Needs(Need.RealTime)]
public sealed class ApplicationSchedulerTests : IDisposable
{
    private static readonly TimeSpan Now = TimeSpan.Zero;
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly ConcurrentQueue<string> _ran = new();
    private readonly RecordedLog _log = new();
    private IScheduler _scheduler = null!;

    public static TheoryData<Type> Both => [typeof(HashedWheelTimerScheduler), typeof(ApplicationScheduler)];

    private IAdvancedScheduler Actions => _scheduler.Advanced;

    public void Dispose() => ((IDisposable)_scheduler).Dispose();

    [Theory, MemberData(nameof(Both))]
    public async Task Timers_with_one_delay_run_in_the_order_of_their_calls(Type type)
    {
        Start(type);
        var receiver = new Receiver(_ran);

        Actions.ScheduleOnce(Now, Note("action"));
        Actions.ScheduleOnce(Now, new ActionRunnable(Note("runnable")));
        Actions.ScheduleRepeatedly(Now, Hour, Note("actions"));
        Actions.ScheduleRepeatedly(Now, Hour, new ActionRunnable(Note("runnables")));
        _scheduler.ScheduleTellOnce(Now, receiver, "message", ActorRefs.Nobody);
        _scheduler.ScheduleTellRepeatedly(Now, Hour, receiver, "messages", ActorRefs.NoSender);
        await TicksAsync(3);

        Assert.Equal(
            ["action", "runnable", "actions", "runnables", "message from Nobody", "messages from none"],
            _ran);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task A_timer_is_never_early_and_ends_the_sleep_for_a_later_one(Type type)
    {
        Start(type);
        Actions.ScheduleOnce(Hour, Note("late"));

        var start = _scheduler.HighResMonotonicClock;
        await _scheduler.AfterAsync(2.5 * Tick).WaitAsync(Patience.Limit);

        Assert.True(_scheduler.HighResMonotonicClock - start >= 2.5 * Tick);
        Assert.Empty(_ran);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task A_cancelled_timer_runs_no_more(Type type)
    {
        Start(type);
        using Cancelable second = new(_scheduler), repeating = new(_scheduler), timed = new(_scheduler);
        Actions.ScheduleOnce(Now, Note("cancelled before"), Cancelable.CreateCanceled());
        Actions.ScheduleOnce(Now, second.Cancel);
        Actions.ScheduleOnce(Now, Note("cancelled by the timer before it"), second);
        Actions.ScheduleOnce(Hour, Note("cancelled after a time"), timed);
        timed.CancelAfter(Tick);

        Actions.ScheduleRepeatedly(Now, Tick, () =>
        {
            _ran.Enqueue("repeated");
            if (_ran.Count == 3) repeating.Cancel();
        }, repeating);
        await Within.Eventually("the time has passed", () => timed.IsCancellationRequested);
        await TicksAsync(5);
        Dispose();

        Assert.Equal(["repeated", "repeated", "repeated"], _ran);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task Only_a_runnable_may_have_a_negative_delay_or_no_interval(Type type)
    {
        Start(type);

        Assert.Throws<ArgumentOutOfRangeException>(() => Actions.ScheduleOnce(-Tick, Note("refused")));
        Assert.Throws<ArgumentOutOfRangeException>(
            () => Actions.ScheduleRepeatedly(Now, Now, Note("refused")));
        Actions.ScheduleOnce(-Hour, new ActionRunnable(Note("past")));
        Actions.ScheduleRepeatedly(Now, Now, new ActionRunnable(Note("no interval")));
        Actions.ScheduleRepeatedly(Now, -Tick, new ActionRunnable(Note("negative interval")));
        await TicksAsync(3);

        Assert.Equal(["past", "no interval", "negative interval"], _ran);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task A_huge_delay_waits_unless_it_overflows(Type type)
    {
        Start(type);
        await TicksAsync(2);

        Actions.ScheduleOnce(TimeSpan.FromMilliseconds(uint.MaxValue + 1L), Note("50 days"));
        Actions.ScheduleOnce(TimeSpan.MaxValue / 2, Note("14,000 years"));
        Actions.ScheduleOnce(TimeSpan.MaxValue, Note("overflow"));
        Actions.ScheduleRepeatedly(Now, TimeSpan.MaxValue / 2, Note("huge interval"));
        await TicksAsync(3);
        Assert.Equal(["overflow", "huge interval"], _ran);

        Actions.ScheduleRepeatedly(Now, TimeSpan.MaxValue, Note("overflowing interval"));
        await TicksAsync(4);
        Assert.True(_ran.Count(name => name == "overflowing interval") > 1);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task An_interval_is_rounded_down_to_whole_ticks_but_to_one_at_least(Type type)
    {
        Start(type);
        foreach (var milliseconds in (int[])[1, 19, 20, 39])
            Actions.ScheduleRepeatedly(Now, TimeSpan.FromMilliseconds(milliseconds), Note($"{milliseconds}"));
        Actions.ScheduleRepeatedly(Now, Tick, Note("tick"));
        await TicksAsync(9);

        var ticks = string.Join(' ', _ran).Split("tick");
        var inSixTicks = ticks[1..7].SelectMany(names => names.Split(' ')).ToLookup(name => name);

        Assert.Equal(
            [6, 6, 3, 2], ((string[])["1", "19", "20", "39"]).Select(name => inSixTicks[name].Count()));
    }

    [Theory, MemberData(nameof(Both))]
    public async Task The_runs_that_a_slow_action_has_delayed_follow_it(Type type)
    {
        Start(type);
        Actions.ScheduleRepeatedly(Now, Tick, Note("tick"));

        Actions.ScheduleOnce(Now, () =>
        {
            var end = _scheduler.HighResMonotonicClock + (10 * Tick);
            SpinWait.SpinUntil(() => _scheduler.HighResMonotonicClock >= end);
            _ran.Clear();
            Actions.ScheduleOnce(Now, Note("afterwards"));
        });
        await Within.Eventually("the later timer has run", () => _ran.Contains("afterwards"));

        Assert.True(_ran.TakeWhile(name => name == "tick").Count() >= 9);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task An_exception_is_logged_and_ends_only_its_own_timer(Type type)
    {
        Start(type);

        Actions.ScheduleRepeatedly(Now, Tick, () => throw new FormatException());
        Actions.ScheduleRepeatedly(Now, Tick, () => throw new SchedulerException("of another scheduler"));
        Actions.ScheduleOnce(Now, (Action)null!);
        Actions.ScheduleOnce(Now, (IRunnable)null!);
        _scheduler.ScheduleTellRepeatedly(Now, Tick, null!, "message", ActorRefs.NoSender);
        await TicksAsync(4);
        Dispose();

        var forNull = Enumerable.Repeat("ErrorLevel NullReferenceException", 3);
        Assert.Equal(["ErrorLevel FormatException", "ErrorLevel SchedulerException", .. forNull], _log.Lines);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task Actions_see_the_async_locals_of_the_first_call_only(Type type)
    {
        Start(type);
        var local = new AsyncLocal<string> { Value = "first" };
        Actions.ScheduleOnce(Hour, () => { });

        local.Value = "second";
        Actions.ScheduleOnce(Now, () => _ran.Enqueue(local.Value));
        await TicksAsync(1);

        Assert.Equal(["first"], _ran);
    }

    [Theory, MemberData(nameof(Both))]
    public void The_shutdown_runs_the_remaining_timers_once_on_its_own_thread(Type type)
    {
        Start(type);
        Actions.ScheduleRepeatedly(Hour, Tick, Note("repeating"));
        Actions.ScheduleOnce(Hour, Note("cancelled"), Cancelable.CreateCanceled());
        Actions.ScheduleOnce(Hour, () => throw new FormatException());
        Actions.ScheduleOnce(Hour, () => Actions.ScheduleOnce(Now, Note("set during the shutdown")));
        Actions.ScheduleOnce(Hour, () => _ran.Enqueue($"thread {Environment.CurrentManagedThreadId}"));

        Dispose();
        Dispose();

        Assert.Equal(["repeating", $"thread {Environment.CurrentManagedThreadId}"], _ran.Order());
        Assert.Equal(["ErrorLevel FormatException"], _log.Lines);
        Assert.Throws<SchedulerException>(() => Actions.ScheduleOnce(Now, Note("too late")));
        Assert.Throws<SchedulerException>(
            () => _scheduler.ScheduleTellRepeatedly(Now, Tick, ActorRefs.Nobody, "too late", null));
    }

    [Theory, MemberData(nameof(Both))]
    public async Task A_repeating_timer_that_runs_during_the_shutdown_remains(Type type)
    {
        Start(type);
        Actions.ScheduleRepeatedly(Now, Hour, () =>
        {
            _ran.Enqueue("run");
            SpinWait.SpinUntil(IsShutDown);
        });
        await Within.Eventually("the action runs", () => !_ran.IsEmpty);

        Dispose();

        Assert.Equal(["run", "run"], _ran);
    }

    [Theory, MemberData(nameof(Both))]
    public async Task The_shutdown_gives_up_on_an_action_that_hangs(Type type)
    {
        Start(type, shutdownTimeout: "10 ms");
        var released = new TaskCompletionSource();
        Actions.ScheduleOnce(Hour, Note("remaining"));
        Actions.ScheduleOnce(Now, () =>
        {
            _ran.Enqueue("hanging");
            released.Task.Wait();
        });
        await Within.Eventually("the action runs", () => !_ran.IsEmpty);

        Dispose();
        released.SetResult();

        Assert.Equal(["hanging"], _ran);
        Assert.Equal(["WarningLevel "], _log.Lines);
    }

    private void Start(Type type, string? shutdownTimeout = null)
    {
        shutdownTimeout ??= $"{Patience.Limit.TotalSeconds} s";
        var config = ConfigurationFactory.ParseString($"akka.scheduler.shutdown-timeout = {shutdownTimeout}")
            .WithFallback(ConfigurationFactory.Default());
        _scheduler = (IScheduler)Activator.CreateInstance(type, config, _log)!;
    }

    private Action Note(string name) => () => _ran.Enqueue(name);

    // Each timer runs in a later tick than the one before it.
    private async Task TicksAsync(int count)
    {
        for (var tick = 0; tick < count; tick++) await _scheduler.AfterAsync(Now).WaitAsync(Patience.Limit);
    }

    private bool IsShutDown() =>
        Record.Exception(() => Actions.ScheduleOnce(Hour, () => { }, Cancelable.CreateCanceled()))
            is not null;

    private sealed class Receiver(ConcurrentQueue<string> ran) : ICanTell
    {
        public void Tell(object message, IActorRef sender) =>
            ran.Enqueue($"{message} from {sender?.GetType().Name ?? "none"}");
    }

    private sealed class RecordedLog() : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        public override bool IsDebugEnabled => true;

        public override bool IsInfoEnabled => true;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) =>
            Lines.Enqueue($"{logLevel} {cause?.GetType().Name}");
    }
}
