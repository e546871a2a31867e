using Akka.Dispatch;

namespace RaftAkka.AkkaInternals;

/// <summary>A dispatcher that learns when it has no actors left.</summary>
internal abstract class DispatcherBase(MessageDispatcherConfigurator configurator)
    : MessageDispatcher(configurator)
{
    /// <summary>Sets the time from the stop of the last actor to <see cref="OnShutdown"/>.</summary>
    protected void ShutDownAfter(TimeSpan timeout) => ShutdownTimeout = timeout;

    protected abstract void OnShutdown();

    protected sealed override void Shutdown() => OnShutdown();
}
