using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Rules;

namespace RaftAkka.Machine;

/// <summary>
/// Tells the server the backlog of the state on disk: after writes that have changed it, and regularly until
/// the background work has ended. An idle state needs no timer.
/// </summary>
internal sealed class BacklogReporter(StateOnDisk? disk, IScheduler scheduler, IActorRef host)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    // Writes are slowed, and a flush may end that at any moment.
    private static readonly TimeSpan IntervalWhileSlowed = TimeSpan.FromMilliseconds(20);

    private StorageBacklog _reported = StorageBacklog.None;
    private IActorRef _server = ActorRefs.Nobody;
    private ICancelable? _timer;

    /// <summary>Call after entries were applied.</summary>
    public void OnApplied(IActorRef server)
    {
        _server = server;
        if (disk?.Backlog is { } backlog && backlog != _reported) Report(new(backlog, WantsSnapshot: false));
    }

    /// <summary>Call when <see cref="Due"/> arrives, after a restore, and after a checkpoint.</summary>
    public void Measure()
    {
        if (disk?.MeasureBacklog() is { } measured) Report(measured);
    }

    /// <summary>Call when a restore begins, which may be before any entry is applied.</summary>
    public void OnRestoring(IActorRef server) => _server = server;

    public void Stop() => _timer?.Cancel();

    private void Report(BacklogMeasured measured)
    {
        _reported = measured.Backlog;
        _server.Tell(measured, host);
        Stop();
        if (!_reported.IsUnsettled) return;

        var interval = _reported.Percent >= BacklogRule.SlowFrom ? IntervalWhileSlowed : Interval;
        _timer = scheduler.TellAfter(interval, host, Due.Instance);
    }

    /// <summary>A measurement is due.</summary>
    internal sealed class Due
    {
        public static readonly Due Instance = new();
    }
}

/// <summary>The machine tells the server the backlog of its state. Each replaces the one before.</summary>
/// <param name="Backlog">The backlog.</param>
/// <param name="WantsSnapshot">As in <see cref="Applied"/>, which an idle machine does not send.</param>
internal sealed record BacklogMeasured(StorageBacklog Backlog, bool WantsSnapshot)
    : INoSerializationVerificationNeeded;
