using Akka.Actor;
using Akka.Dispatch;
using RaftAkka.AkkaInternals;

namespace RaftAkka.TestKit.AkkaInternals;

/// <summary>A dispatcher that can delay, change or drop each message before it reaches a mailbox.</summary>
internal abstract class InterceptingDispatcher(MessageDispatcherConfigurator configurator)
    : DispatcherBase(configurator)
{
    public sealed override void Dispatch(ActorCell cell, Envelope envelope) => Intercept(cell, envelope);

    protected abstract void Intercept(IActorContext receiver, Envelope envelope);

    /// <summary>Puts a message into the mailbox of a receiver that <see cref="Intercept"/> has got.</summary>
    protected void Deliver(IActorContext receiver, Envelope envelope) =>
        base.Dispatch((ActorCell)receiver, envelope);
}
