using System.Diagnostics;

namespace RaftAkka.Repository.Tests;

/// <summary>A process that runs until it is disposed, with the lines that it has printed.</summary>
public sealed class RunningApplication : IDisposable
{
    private static readonly TimeSpan LineTimeout = TimeSpan.FromMinutes(3);

    private readonly Process _process;
    private readonly List<string> _lines = [];
    private int _openStreams = 2;

    public RunningApplication(ProcessStartInfo start)
    {
        _process = Process.Start(start)!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
    }

    /// <summary>Waits until the process has printed a line that starts with a text, and returns the rest of that line.</summary>
    public string WaitFor(string start)
    {
        var waited = Stopwatch.StartNew();
        lock (_lines)
        {
            while (true)
            {
                if (_lines.Find(line => line.StartsWith(start, StringComparison.Ordinal)) is { } found) return found[start.Length..];

                var left = LineTimeout - waited.Elapsed;
                if (_openStreams == 0 || left <= TimeSpan.Zero) Assert.Fail($"No line starts with '{start}':\n{string.Join('\n', _lines)}");
                Monitor.Wait(_lines, left);
            }
        }
    }

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
    }

    private void OnLine(object sender, DataReceivedEventArgs line)
    {
        lock (_lines)
        {
            if (line.Data is null) _openStreams--;
            else _lines.Add(line.Data.Trim());
            Monitor.PulseAll(_lines);
        }
    }
}
