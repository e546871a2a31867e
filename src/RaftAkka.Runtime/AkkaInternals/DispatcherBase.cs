using Akka.Actor;
using Akka.Dispatch;

namespace RaftAkka.AkkaInternals;

/// <summary>A dispatcher that learns when it has no actors left.</summary>
internal abstract class DispatcherBase(MessageDispatcherConfigurator configurator)
    : MessageDispatcher(configurator)
{
    public sealed override void Attach(ActorCell cell)
    {
        OnAttach(cell.Self.Path, cell.Mailbox!);
        base.Attach(cell);
    }

    /// <summary>Sets the time from the stop of the last actor to <see cref="OnShutdown"/>.</summary>
    protected void ShutDownAfter(TimeSpan timeout) => ShutdownTimeout = timeout;

    /// <summary>Is called for each new actor, before its mailbox runs for the first time.</summary>
    protected virtual void OnAttach(ActorPath actor, IRunnable mailbox)
    {
    }

    protected abstract void OnShutdown();

    protected sealed override void Shutdown() => OnShutdown();
}
