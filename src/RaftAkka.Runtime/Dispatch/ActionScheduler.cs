using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;

namespace RaftAkka.Dispatch;

/// <summary>
/// A base scheduler that routes all of Akka's scheduling methods to one <c>Schedule</c> method.
/// </summary>
internal abstract class ActionScheduler(Config config, ILoggingAdapter log) : SchedulerBase(config, log)
{
    /// <summary>Runs an action after a delay, and then at an interval if there is one.</summary>
    protected abstract void Schedule(
        TimeSpan delay, TimeSpan? interval, Action action, ICancelable? cancelable);

    /// <summary>Sends the message of a timer that is due.</summary>
    protected virtual void Deliver(ICanTell receiver, object message, IActorRef sender) =>
        receiver.Tell(message, sender);

    protected sealed override void InternalScheduleTellOnce(
        TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable cancelable) =>
        Schedule(delay, null, () => Deliver(receiver, message, sender), cancelable);

    protected sealed override void InternalScheduleOnce(
        TimeSpan delay, Action action, ICancelable cancelable) => Schedule(delay, null, action, cancelable);

    protected sealed override void InternalScheduleOnce(
        TimeSpan delay, IRunnable action, ICancelable cancelable) =>
        Schedule(delay, null, action.Run, cancelable);

    protected sealed override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender,
        ICancelable cancelable) =>
        Schedule(initialDelay, interval, () => Deliver(receiver, message, sender), cancelable);

    protected sealed override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action, cancelable);

    protected sealed override void InternalScheduleRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable cancelable) =>
        Schedule(initialDelay, interval, action.Run, cancelable);
}
