using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.SysMsg;
using RaftAkka.AkkaInternals;

namespace RaftAkka.TestKit.AkkaInternals;

/// <summary>A dispatcher that can delay, change or drop each message before it reaches a mailbox.</summary>
internal abstract class InterceptingDispatcher(MessageDispatcherConfigurator configurator)
    : DispatcherBase(configurator)
{
    public sealed override void Dispatch(ActorCell cell, Envelope envelope) => Intercept(cell, envelope);

    public sealed override void SystemDispatch(ActorCell cell, SystemMessage message)
    {
        if (message is DeathWatchNotification) InterceptTermination(() => base.SystemDispatch(cell, message));
        else base.SystemDispatch(cell, message);
    }

    protected abstract void Intercept(IActorContext receiver, Envelope envelope);

    /// <summary>Gets the step that tells a watcher or a parent that an actor has stopped.</summary>
    protected abstract void InterceptTermination(Action deliver);

    /// <summary>Puts a message into the mailbox of a receiver that <see cref="Intercept"/> has got.</summary>
    protected void Deliver(IActorContext receiver, Envelope envelope) =>
        base.Dispatch((ActorCell)receiver, envelope);
}
