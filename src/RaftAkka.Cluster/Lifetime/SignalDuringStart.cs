using System.Runtime.InteropServices;
using Akka.Actor;
using Microsoft.Extensions.Hosting;

namespace RaftAkka.Cluster.Lifetime;

/// <summary>
/// Keeps SIGTERM from a host until it has started. The host would cancel its start, and log that as a
/// failure. .NET calls the handlers of a signal in the reverse order of their registration, and on a thread
/// of their own, so this one can make the host's handler wait.
/// </summary>
internal sealed class SignalDuringStart : IExtension
{
    private bool _hasSignal;

    /// <param name="system">The node, which is starting.</param>
    /// <param name="host">Its host; null if it has none.</param>
    /// <param name="limit">The longest wait, because a service of the application may never start.</param>
    public SignalDuringStart(ActorSystem system, IHostApplicationLifetime? host, TimeSpan limit)
    {
        if (host is null) return;

        var signal = PosixSignalRegistration.Create(PosixSignal.SIGTERM, _ => AwaitStart(host, limit));
        system.WhenTerminated.ContinueWith(_ => signal.Dispose(), TaskScheduler.Default);
    }

    // A second signal reaches the host at once.
    private void AwaitStart(IHostApplicationLifetime host, TimeSpan limit)
    {
        if (Interlocked.Exchange(ref _hasSignal, true)) return;

        WaitHandle.WaitAny([host.ApplicationStarted.WaitHandle, host.ApplicationStopping.WaitHandle], limit);
    }
}
