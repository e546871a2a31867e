using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using RaftAkka.Settings;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Names each handler that holds its entity for long, whether it blocks or awaits. One timer serves all
/// entities of a system, because a timer for each message would cost more than most handlers. Thread-safe.
/// </summary>
internal sealed class SlowHandlers : IExtension
{
    // One slow service makes all its callers slow, and must not flood the log.
    private const int ReportsMax = 10;

    private static readonly TimeSpan ReportPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    // For each run of the application's code, the time since the first check that has met it.
    private readonly ConcurrentDictionary<Run, TimeSpan> _running = new();
    private readonly ConcurrentDictionary<Type, int> _reportsByMessage = new();
    private readonly ILoggingAdapter _log;

    private SlowHandlers(ExtendedActorSystem system)
    {
        _log = Logging.GetLogger(system, typeof(PersistentEntityBase));
        system.Scheduler.Advanced.ScheduleRepeatedly(CheckInterval, CheckInterval, Check);
        system.Scheduler.Advanced.ScheduleRepeatedly(ReportPeriod, ReportPeriod, _reportsByMessage.Clear);
    }

    public static SlowHandlers Of(ActorSystem system) =>
        system.TryGetExtension<SlowHandlers>(out var known)
            ? known
            : (SlowHandlers)system.RegisterExtension(new Registration());

    /// <returns>Dispose it when the code has ended.</returns>
    public IDisposable Watch(Handling handling)
    {
        var run = new Run(this, handling);
        _running[run] = TimeSpan.Zero;
        return run;
    }

    public async Task WatchAsync(Handling handling, Func<Task?> work)
    {
        using var run = Watch(handling);
        await (work() ?? Task.CompletedTask).ConfigureAwait(true);
    }

    private void Check()
    {
        foreach (var (run, time) in _running)
        {
            if (time < Limit) _running.TryUpdate(run, time + CheckInterval, time);
            else if (_running.TryRemove(run, out _)) Report(run.Handling);
        }
    }

    private void Report(Handling handling)
    {
        if (!handling.MayBeReportedAsSlow) return;

        handling.MayBeReportedAsSlow = false;
        var reports = _reportsByMessage.AddOrUpdate(handling.MessageType, 1, (_, count) => count + 1);
        if (reports > ReportsMax) return;

        _log.Warning(
            LogId.SlowHandler,
            "The handler of a {0} has held the entity \"{1}\" for {2} s, and the entity's other messages "
            + "wait. Give its calls a timeout. To leave work in the background, call PipeTo(Self, Sender) "
            + "in a handler or callback that has braces and is not async.",
            handling.MessageType.Display(), MessageText.Line(handling.Request.PersistenceId),
            Limit.TotalSeconds);
    }

    private sealed class Run(SlowHandlers owner, Handling handling) : IDisposable
    {
        public Handling Handling => handling;

        public void Dispose() => owner._running.TryRemove(this, out _);
    }

    private sealed class Registration : ExtensionIdProvider<SlowHandlers>
    {
        public override SlowHandlers CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
