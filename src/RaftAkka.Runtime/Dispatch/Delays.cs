using Akka.Actor;
using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Dispatch;

/// <summary>
/// The only access to Akka's scheduler. A delay is usually computed as "deadline minus now", and the deadline
/// may pass during the computation: the thread is preempted, or a garbage collection runs. Akka's scheduler
/// throws on a negative delay, which would stop an actor exactly when its work is due. Here a negative delay
/// means "now".
/// </summary>
internal static class Delays
{
#pragma warning disable RS0030 // The scheduler methods that are banned everywhere else.
    /// <summary>Tells an actor a message after a delay, or at once if the delay is not positive.</summary>
    /// <param name="scheduler">The actor system's scheduler.</param>
    /// <param name="delay">The time from now until the message is sent.</param>
    /// <param name="to">The receiver.</param>
    /// <param name="message">The message.</param>
    /// <param name="sender">The message's sender; by default the receiver itself.</param>
    public static ICancelable TellAfter(
        this IScheduler scheduler, TimeSpan delay, IActorRef to, object message, IActorRef? sender = null) =>
        scheduler.ScheduleTellOnceCancelable(AtLeastZero(delay), to, message, sender ?? to);

    /// <summary>Tells an actor a message at a fixed interval.</summary>
    public static ICancelable TellEvery(this IScheduler scheduler, TimeSpan interval, IActorRef to, object message) =>
        scheduler.ScheduleTellRepeatedlyCancelable(AtLeastZero(interval), interval, to, message, to);

    /// <summary>Runs an action after a delay, or at once if the delay is not positive.</summary>
    public static ICancelable RunAfter(this IScheduler scheduler, TimeSpan delay, Action action) =>
        scheduler.Advanced.ScheduleOnceCancelable(AtLeastZero(delay), action);

    /// <summary>Runs an action at a fixed interval.</summary>
    public static ICancelable RunEvery(this IScheduler scheduler, TimeSpan interval, Action action) =>
        scheduler.Advanced.ScheduleRepeatedlyCancelable(AtLeastZero(interval), interval, action);
#pragma warning restore RS0030

    /// <summary>Runs an action on the pool at a fixed interval. Runs may overlap.</summary>
    public static ICancelable RunOnPoolEvery(
        this IScheduler scheduler, TimeSpan interval, Action action, ILoggingAdapter log) =>
        scheduler.RunEvery(interval, () => RunQueue.RunOnPool(() => RunLogged(action, log)));

    /// <summary>Runs a timer's action, whose exception would otherwise end the process.</summary>
    public static void RunLogged(Action action, ILoggingAdapter log)
    {
        try
        {
            action();
        }
        catch (SchedulerException)
        {
            // The action has set a further timer while the actor system ends.
        }
        catch (Exception e)
        {
            Report(e, log);
        }
    }

    /// <summary>Completes after a delay, or at once if the actor system is terminating.</summary>
    public static Task AfterAsync(this IScheduler scheduler, TimeSpan delay)
    {
        var passed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            scheduler.RunAfter(delay, () => passed.TrySetResult());
        }
        catch (SchedulerException)
        {
            passed.TrySetResult();
        }

        return passed.Task;
    }

    /// <summary>Logs the exception of a timer's action.</summary>
    public static void Report(Exception failure, ILoggingAdapter log)
    {
        try
        {
            log.Error(LogId.TimerFailed, failure, "A timer's action has failed: {0}", failure.Message);
        }
        catch (OutOfMemoryException)
        {
            // Losing the line is better than ending the process.
        }
    }

    private static TimeSpan AtLeastZero(TimeSpan delay) => delay > TimeSpan.Zero ? delay : TimeSpan.Zero;
}
