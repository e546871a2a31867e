// Only a program's entry point calls this, and the simulator has none.
#pragma warning disable RS0030

using System.Runtime.InteropServices;
using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka;

/// <summary>Runs a node without a host, until a signal arrives or the node stops by itself.</summary>
internal static class NodeProgram
{
    /// <returns>The exit code.</returns>
    public static async Task<int> RunAsync(
        ActorSystem system, Props node, RaftNodeSettings settings, CancellationToken stop)
    {
        var stopping = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal);
        using var cancel = stop.Register(() => stopping.TrySetResult());

        var ended = system.ActorOf(node, settings.Group.Value).WatchAsync(CancellationToken.None);
        var hasFailed = await Task.WhenAny(ended, stopping.Task).ConfigureAwait(false) == ended;
        if (!hasFailed)
            await CoordinatedShutdown.Get(system).Run(CoordinatedShutdown.ClrExitReason.Instance)
                .ConfigureAwait(false);

        await system.Terminate().ConfigureAwait(false);
        return hasFailed ? 1 : 0;

        // A second signal ends the process at once.
        void OnSignal(PosixSignalContext signal) => signal.Cancel = stopping.TrySetResult();
    }
}
