using System.Diagnostics;
using System.Globalization;

namespace RaftAkka.Campaigns.Servers;

/// <summary>A process whose output is appended to a file. Disposing it kills it.</summary>
internal sealed class Child : IDisposable
{
    private readonly Process _process;
    private readonly StreamWriter _log;

    /// <param name="log">The file.</param>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="consume">Gets each line of output, and returns whether to omit it from the file.</param>
    public Child(string log, string[] command, Func<string, bool>? consume = null)
    {
        _log = new StreamWriter(log, append: true) { AutoFlush = true };
        _process = Process.Start(new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetDirectoryName(log),
        })!;
        _process.OutputDataReceived += OnLine;
        _process.ErrorDataReceived += OnLine;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();

        void OnLine(object sender, DataReceivedEventArgs line)
        {
            if (line.Data is not { } text || consume?.Invoke(text) == true) return;
            lock (_log) _log.WriteLine(text);
        }
    }

    public int Id => _process.Id;

    /// <summary>Null while it runs.</summary>
    public int? ExitCode => _process.HasExited ? _process.ExitCode : null;

    /// <summary>The most resident memory that it has had, in millions of bytes.</summary>
    public double PeakMegabytes => 1024e-6 * double.Parse(
        File.ReadLines($"/proc/{_process.Id}/status")
            .First(line => line.StartsWith("VmHWM:", StringComparison.Ordinal))[6..^2],
        CultureInfo.InvariantCulture);

    public TimeSpan Cpu => _process.TotalProcessorTime;

    public void Tell(string line) => _process.StandardInput.WriteLine(line);

    /// <summary>Sends a signal, such as TERM, unless the process has ended.</summary>
    public void Signal(string name)
    {
        if (_process.HasExited) return;

        using var kill = Process.Start("sh", ["-c", $"kill -{name} {Id}"]);
        kill.WaitForExit();
    }

    public Task WaitForExitAsync() => _process.WaitForExitAsync();

    public void Dispose()
    {
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        _log.Dispose();
    }
}
