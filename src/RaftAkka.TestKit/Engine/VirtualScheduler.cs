using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Dispatch;

namespace RaftAkka.TestKit.Engine;

/// <summary>A scheduler in virtual time.</summary>
internal abstract class VirtualScheduler(Config config, ILoggingAdapter log) : ActionScheduler(config, log)
{
    /// <summary>Runs an action once, after a delay in virtual time.</summary>
    protected abstract void Schedule(TimeSpan delay, Action action);

    protected sealed override void Schedule(
        TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable) =>
        Schedule(delay, () =>
        {
            if (cancelable is { IsCancellationRequested: true }) return;

            action();
            if (interval is { } next) Schedule(next, interval, action, cancelable);
        });
}
