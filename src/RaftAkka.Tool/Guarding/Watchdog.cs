using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Guarding;

/// <summary>
/// Starts a <see cref="WatchdogProcess"/>, and gives it its orders. Disposal ends it without harm to the
/// program. Thread-safe.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private readonly Lock _lock = new();
    private readonly Process _process;
    private int _program;
    private bool _isDisposed;

    /// <summary>Returns at once: the process starts while this one waits for the hold.</summary>
    public Watchdog()
    {
        var self = Environment.ProcessPath!;
        string[] assembly = Path.GetFileNameWithoutExtension(self) == "dotnet"
            ? [Path.Combine(AppContext.BaseDirectory, $"{typeof(Watchdog).Assembly.GetName().Name}.dll")]
            : [];
        var start = new ProcessStartInfo(self, [.. assembly, WatchdogProcess.Argument, Descendants.Variable])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // A killed runtime would leave the sockets of its diagnostics behind.
        start.Environment["DOTNET_EnableDiagnostics"] = "0";
        try
        {
            _process = Process.Start(start)!;
        }
        catch (Win32Exception failure)
        {
            throw NotStarted(failure.Message);
        }
    }

    /// <summary>The processes that the watchdog kills together with the program.</summary>
    public MarkedProcesses Descendants { get; } = new();

    public async Task WaitUntilReadyAsync(CancellationToken stop)
    {
        while (await _process.StandardOutput.ReadLineAsync(stop) is { } line)
            if (line == WatchdogProcess.Ready) return;

        stop.ThrowIfCancellationRequested();
        throw NotStarted(await _process.StandardError.ReadToEndAsync(stop));
    }

    /// <summary>Starts the program. A signal that arrives meanwhile waits for it.</summary>
    public Process Guard(Func<Process> start)
    {
        lock (_lock)
        {
            var program = start();
            Order(WatchdogOrder.Guard, _program = program.Id);
            return program;
        }
    }

    /// <summary>Call when the program has ended, because another process may get its id.</summary>
    public void OnProgramEnded()
    {
        lock (_lock) Order(WatchdogOrder.Guard, _program = 0);
    }

    /// <summary>Has the program killed after a time, unless this is called again.</summary>
    public void KillAfter(TimeSpan time) => Order(
        WatchdogOrder.KillAt, Stopwatch.GetTimestamp() + (long)(time.TotalSeconds * Stopwatch.Frequency));

    /// <summary>Passes on a signal, unless the program has got it, too.</summary>
    public void Forward(int signal)
    {
        lock (_lock)
            if (!Order(WatchdogOrder.Forward, signal) && _program != 0) ProgramSignals.Send(_program, signal);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            if (_isDisposed) return;

            _isDisposed = true;
            _process.Kill();
            _process.WaitForExit();
            _process.Dispose();
        }
    }

    private static ToolException NotStarted(string why) => ToolException.Failed(
        $"The watchdog for the command did not start, so nothing was run. {why.Trim()} Check that "
        + $"'{Environment.ProcessPath}' can start another process of itself.");

    // False if the watchdog was killed. This process still guards the program then.
    private bool Order(WatchdogOrder order, long number)
    {
        lock (_lock)
        {
            try
            {
                var line = string.Create(CultureInfo.InvariantCulture, $"{order} {number}");
                if (!_isDisposed) _process.StandardInput.WriteLine(line);
                return !_isDisposed;
            }
            catch (IOException)
            {
                return false;
            }
        }
    }
}
