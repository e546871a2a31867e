using System.Runtime.InteropServices;
using RaftAkka.Platform;

namespace RaftAkka.Tool.Cli;

/// <summary>
/// Turns termination signals into a cancellation token, so that the process can shut down cleanly: SIGINT,
/// SIGQUIT, SIGTERM, and SIGHUP unless it was ignored when the process started, as <c>nohup</c> does.
/// </summary>
internal sealed class StopSignals : IDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly List<PosixSignalRegistration> _registrations = [];

    public StopSignals()
    {
        Take(PosixSignal.SIGINT, 2);
        Take(PosixSignal.SIGQUIT, 3);
        Take(PosixSignal.SIGTERM, 15);

        // .NET would handle the signal even though it is ignored.
        if (!UnixSignals.IsIgnored(UnixSignals.HangUp)) Take(PosixSignal.SIGHUP, UnixSignals.HangUp);
    }

    public CancellationToken Token => _stop.Token;

    /// <summary>The exit status that shells use for a process ended by a signal.</summary>
    public int ExitStatus { get; private set; }

    public void Dispose()
    {
        foreach (var registration in _registrations) registration.Dispose();
        _stop.Dispose();
    }

    /// <summary>Call when a signal has arrived, on any thread.</summary>
    internal void OnSignal(int number)
    {
        if (_stop.IsCancellationRequested) return;
        ExitStatus = 128 + number;
        try
        {
            _stop.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The command has just ended. Dispose does not wait for the thread of a signal.
        }
    }

    private void Take(PosixSignal signal, int number) =>
        _registrations.Add(PosixSignalRegistration.Create(signal, context =>
        {
            context.Cancel = true;
            OnSignal(number);
        }));
}
