using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace RaftAkka.Processes.Support;

/// <summary>A process of the executable, whose output is kept. Disposing it kills it with its children.</summary>
internal sealed class RunningTool : IDisposable
{
    public const int HangUp = 1;
    public const int Interrupt = 2;
    public const int Terminate = 15;
    public static readonly int Continue = OperatingSystem.IsMacOS() ? 19 : 18;
    public static readonly int Stop = OperatingSystem.IsMacOS() ? 17 : 19;

    // Exit statuses: 128 and the signal.
    private const int Aborted = 128 + 6;
    private const int SegmentationFault = 128 + 11;

    private readonly Process _process;
    private readonly string _called;
    private readonly Lines _out = new();
    private readonly Lines _error = new();
    private readonly Task _read;

    private RunningTool(ProcessStartInfo start)
    {
        _called = $"{start.FileName} {string.Join(' ', start.ArgumentList)}";
        _process = Process.Start(start) ?? throw new InvalidOperationException($"{_called} did not start");
        _read = Task.WhenAll(_out.ReadAsync(_process.StandardOutput), _error.ReadAsync(_process.StandardError));
    }

    public int Id => _process.Id;

    /// <summary>Whether it ended with an unhandled exception or a segmentation fault. Known once it is disposed.</summary>
    public bool HasCrashed { get; private set; }

    public bool IsRunning => !_process.HasExited;

    public string Out => _out.ToString();

    public string Error => _error.ToString();

    /// <summary>Starts the executable.</summary>
    public static RunningTool Start(params IEnumerable<string> arguments) => StartProgram(Built.Executable, arguments);

    /// <summary>Starts a program that starts the executable in turn.</summary>
    public static RunningTool StartProgram(string program, params IEnumerable<string> arguments)
    {
        var start = new ProcessStartInfo(program)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardInputEncoding = new UTF8Encoding(false),
        };
        foreach (var argument in arguments) start.ArgumentList.Add(argument);
        // So that colours and their absence do not depend on who runs the tests.
        start.Environment.Remove("NO_COLOR");
        start.Environment["TERM"] = "xterm";
        // These processes end before it pays to compile methods again. Hexadecimal; the default is 30 calls.
        start.Environment["DOTNET_TC_CallCountThreshold"] = "1000";
        return new RunningTool(start);
    }

    /// <summary>Runs the executable to its end.</summary>
    public static async Task<Ended> RunAsync(params IEnumerable<string> arguments)
    {
        using var running = Start(arguments);
        running.EndInput();
        return await running.EndedAsync();
    }

    public void Type(params IEnumerable<string> lines) => Press(string.Concat(lines.Select(line => line + "\n")));

    public void Press(string keys)
    {
        _process.StandardInput.Write(keys);
        _process.StandardInput.Flush();
    }

    public void EndInput() => _process.StandardInput.Close();

    /// <summary>Waits until standard output has a text at or after a position, even in a line that has not ended.</summary>
    public Task SaysAsync(string text, int start = 0) => ShowsAsync(_out, text, start);

    /// <summary>The same for standard error.</summary>
    public Task ComplainsAsync(string text) => ShowsAsync(_error, text, start: 0);

    /// <summary>Waits for the end.</summary>
    public async Task<Ended> EndedAsync(TimeSpan? within = null)
    {
        try
        {
            await _process.WaitForExitAsync().WaitAsync(within ?? Patience.Limit);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"Not ended in time: {this}");
        }
        await _read;
        return new Ended(_process.ExitCode, Out, Error);
    }

    public void Signal(int signal)
    {
        if (SendSignal(_process.Id, signal) != 0)
            throw new InvalidOperationException($"signal {signal} was not sent: errno {Marshal.GetLastPInvokeError()}");
    }

    /// <summary>kill −9, and waits until the process is gone.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await EndedAsync();
    }

    public void Dispose()
    {
        if (!_process.HasExited) _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        HasCrashed = _process.ExitCode is Aborted or SegmentationFault;
        _process.Dispose();
    }

    public override string ToString() => $"{_called}\n--- standard output:\n{Out}\n--- standard error:\n{Error}";

    private async Task ShowsAsync(Lines lines, string text, int start)
    {
        var shown = lines.ShowsAsync(text, start);
        try
        {
            // The last output may arrive after the process has exited.
            await Task.WhenAny(shown, _read).WaitAsync(Patience.Limit);
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"'{text}' did not come in time from {this}");
        }
        if (!shown.IsCompleted) throw new InvalidOperationException($"'{text}' never came from {this}");
    }

    [DllImport("libc", EntryPoint = "kill", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SendSignal(int process, int signal);

    /// <summary>The output of one stream of a process so far.</summary>
    private sealed class Lines
    {
        private readonly StringBuilder _text = new();
        private readonly List<(string Text, int Start, TaskCompletionSource Shown)> _awaited = [];

        // On Windows, an asynchronous read of a child's pipe would block a thread of the pool.
        public Task ReadAsync(StreamReader stream) =>
            Task.Factory.StartNew(() => Read(stream), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

        private void Read(StreamReader stream)
        {
            var buffer = new char[4096];
            for (var count = stream.Read(buffer); count > 0; count = stream.Read(buffer))
            {
                lock (_text)
                {
                    _text.Append(buffer, 0, count);
                    var text = _text.ToString();
                    foreach (var (wanted, start, shown) in _awaited)
                        if (text.AsSpan(start).Contains(wanted, StringComparison.Ordinal)) shown.TrySetResult();
                }
            }
        }

        public Task ShowsAsync(string wanted, int start)
        {
            lock (_text)
            {
                if (_text.ToString().AsSpan(start).Contains(wanted, StringComparison.Ordinal)) return Task.CompletedTask;
                var shown = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
                _awaited.Add((wanted, start, shown));
                return shown.Task;
            }
        }

        public override string ToString()
        {
            lock (_text) return _text.ToString();
        }
    }
}

/// <summary>How a process ended.</summary>
internal sealed record Ended(int Status, string Out, string Error);
