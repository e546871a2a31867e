using System.Diagnostics;
using System.Text.RegularExpressions;

namespace RaftAkka.Testing.Harness;

/// <summary>How a process ended.</summary>
internal sealed record Ended(int Status, string Out, string Error);

/// <summary>
/// A process whose output is kept. Disposing it kills it with its children; its status and output stay.
/// A wait fails with that output, by default after <see cref="Patience.Limit"/>.
/// </summary>
internal sealed class ChildProcess : IDisposable
{
    private readonly Process _process;
    private readonly TextWriter? _log;
    private readonly CapturedOutput _out, _error;
    private int? _finalStatus;

    public ChildProcess(Launch launch)
    {
        Launch = launch;
        if (launch.Log is { } file)
            _log = TextWriter.Synchronized(new StreamWriter(file, append: true) { AutoFlush = true });
        _process = Process.Start(launch.ToStartInfo())!;
        Id = _process.Id;
        _out = new(_process.StandardOutput, PassesLines ? PassOn : null);
        _error = new(
            launch.ShowsErrors ? TextReader.Null : _process.StandardError, PassesLines ? PassOn : null);
    }

    public Launch Launch { get; }

    public int Id { get; }

    /// <summary>Null while it runs.</summary>
    public int? ExitCode => _finalStatus ?? (_process.HasExited ? _process.ExitCode : null);

    public bool IsRunning => ExitCode is null;

    public string Out => _out.ToString();

    public string Error => _error.ToString();

    private bool PassesLines => Launch.Log is not null || Launch.Consume is not null;

    /// <summary>Runs a command to its end, without input.</summary>
    public static async Task<Ended> RunAsync(Launch launch, TimeSpan? within = null)
    {
        using var child = new ChildProcess(launch);
        child.EndInput();
        return await child.EndedAsync(within).ConfigureAwait(false);
    }

    public static Ended Run(Launch launch, TimeSpan? within = null) =>
        RunAsync(launch, within).GetAwaiter().GetResult();

    /// <summary>Runs a command that must succeed, and returns its standard output.</summary>
    public static string RunChecked(Launch launch)
    {
        var (status, output, error) = Run(launch);
        return status == 0
            ? output
            : throw new InvalidOperationException($"'{launch}' ended with status {status}:\n{output}{error}");
    }

    /// <summary>Reads a current figure of the running process, such as its memory.</summary>
    public T Measure<T>(Func<Process, T> figure)
    {
        _process.Refresh();
        return figure(_process);
    }

    public void Type(params IEnumerable<string> lines) =>
        Press(string.Concat(lines.Select(line => line + "\n")));

    public void Press(string keys) => _process.StandardInput.Write(keys);

    public void EndInput() => _process.StandardInput.Close();

    public bool HasLogged(string text) =>
        Out.Contains(text, StringComparison.Ordinal) || Error.Contains(text, StringComparison.Ordinal);

    /// <summary>Waits until standard output has a text at or after a position.</summary>
    public Task SaysAsync(string text, int start = 0, TimeSpan? within = null) =>
        MatchAsync(_out, text, Regex.Escape(text), start, within);

    /// <summary>The same for standard error.</summary>
    public Task ComplainsAsync(string text) => MatchAsync(_error, text, Regex.Escape(text), 0, within: null);

    /// <summary>Waits for a line of standard output that starts with a text, and returns the rest.</summary>
    public async Task<string> RestOfLineAsync(string text, TimeSpan? within = null) =>
        (await MatchAsync(_out, text, $@"(?m)^[ \t]*{Regex.Escape(text)}(.*)\n", 0, within))
        .Groups[1].Value.TrimEnd();

    /// <summary>Waits for the first line of standard output.</summary>
    public Task<string> FirstLineAsync() => RestOfLineAsync("");

    /// <summary>Waits for the end of the process and of its output, which its children may hold.</summary>
    public async Task<Ended> EndedAsync(TimeSpan? within = null)
    {
        var end = Task.WhenAll(_process.WaitForExitAsync(), _out.Closed, _error.Closed);
        return await CompletesAsync(end, within).ConfigureAwait(false)
            ? new Ended(_process.ExitCode, Out, Error)
            : throw new TimeoutException($"Not ended in time: {this}");
    }

    /// <summary>Sends one of the <see cref="Signals"/>, unless the process has ended.</summary>
    public bool TrySignal(int signal) => IsRunning && Signals.Send(Id, signal) == 0;

    public void Signal(int signal)
    {
        if (!TrySignal(signal)) throw new InvalidOperationException($"Signal {signal} did not reach {this}");
    }

    /// <summary>Sends SIGTERM, and SIGKILL after a grace period, and waits for the end.</summary>
    public async Task<Ended> StopAsync(TimeSpan grace)
    {
        TrySignal(Signals.Terminate);
        await CompletesAsync(_process.WaitForExitAsync(), grace);
        return await KillAsync();
    }

    /// <summary>kill −9 of this process alone, and waits for the end.</summary>
    public Task<Ended> KillAsync()
    {
        _process.Kill();
        return EndedAsync();
    }

    public void Dispose()
    {
        if (_finalStatus is not null) return;

        if (IsRunning) _process.Kill(entireProcessTree: true);
        _process.WaitForExit();

        // A judge needs the last lines, and a successor needs the log. Others must not wait for an orphan.
        if (PassesLines) Task.WaitAll(_out.Closed, _error.Closed);
        _finalStatus = _process.ExitCode;
        _process.Dispose();
        _log?.Dispose();
    }

    public override string ToString() =>
        $"{Launch}\n--- standard output:\n{Out}\n--- standard error:\n{Error}";

    private static async Task<bool> CompletesAsync(Task task, TimeSpan? within)
    {
        await task.WaitAsync(within ?? Patience.Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return task.IsCompleted;
    }

    private async Task<Match> MatchAsync(
        CapturedOutput output, string text, string pattern, int start, TimeSpan? within)
    {
        var matching = output.MatchAsync(new Regex(pattern), start);
        if (!await CompletesAsync(matching, within))
            throw new TimeoutException($"'{text}' did not come in time from {this}");
        if (await matching is { Success: true } match) return match;

        await CompletesAsync(_error.Closed, within: null);   // The reason is usually there.
        throw new InvalidOperationException($"'{text}' never came from {this}");
    }

    private bool PassOn(string line)
    {
        if (Launch.Consume?.Invoke(line) == true) return false;

        _log?.WriteLine(line);
        return true;
    }
}
