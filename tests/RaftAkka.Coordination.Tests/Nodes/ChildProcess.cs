using System.Collections.Concurrent;
using System.Diagnostics;

namespace RaftAkka.Coordination.Tests.Nodes;

/// <summary>A program in the directory of the tests, whose output is kept. Disposing it kills it.</summary>
internal sealed class ChildProcess : IDisposable
{
    private readonly Process _process;
    private readonly ConcurrentQueue<string> _log = new();

    /// <param name="program">The name of the executable.</param>
    /// <param name="arguments">Its arguments.</param>
    /// <param name="consume">Gets each line of output, and returns whether to omit it from the log.</param>
    public ChildProcess(string program, string[] arguments, Func<string, bool>? consume = null)
    {
        _process = Process.Start(new ProcessStartInfo(Path.Combine(AppContext.BaseDirectory, program), arguments)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        })!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();

        void OnLine(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is { } text && consume?.Invoke(text) != true) _log.Enqueue(text);
        }
    }

    public bool IsRunning => !_process.HasExited;

    public bool HasLogged(string text) => _log.Any(line => line.Contains(text, StringComparison.Ordinal));

    public void Signal(string name)
    {
        using var kill = Process.Start("sh", ["-c", $"kill -{name} {_process.Id}"]);
        kill.WaitForExit();
    }

    public void Dispose()
    {
        _process.Kill();
        _process.WaitForExit();
        _process.Dispose();
    }

    public override string ToString() => string.Join('\n', _log);
}
