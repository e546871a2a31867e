using System.Diagnostics;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Up;

/// <summary>
/// A running <c>raftakka node</c>. It stops when its standard input ends, so it does not outlive this
/// process, even if this process is killed.
/// </summary>
internal sealed class NodeProcess : IDisposable
{
    private const int LinesKept = 5;

    private readonly Process _process;
    private readonly StreamWriter _log;
    private readonly Queue<string> _lastLines = new();
    private readonly TaskCompletionSource _ready = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _outputs;

    private NodeProcess(string id, Process process, StreamWriter log)
    {
        (Id, _process, _log) = (id, process, log);
        _outputs = Task.WhenAll(OnOwnThread(ReadOutput), OnOwnThread(ReadErrors));
    }

    public string Id { get; }

    public bool IsRunning => !_process.HasExited;

    /// <summary>Starts a node, and appends its standard error to <paramref name="logFile"/>.</summary>
    public static NodeProcess Start(string id, string configFile, string logFile, params string[] flags)
    {
        // Opened first: if this fails, there is no process to stop.
        var stream = new FileStream(OwnFiles.Open(logFile, appends: true).Handle, FileAccess.Write);
        stream.Seek(0, SeekOrigin.End);
        var log = new StreamWriter(stream) { AutoFlush = true };
        try
        {
            var process = Process.Start(ToolExecutable.With(["node", configFile, "--stop-on-stdin-eof", .. flags]))
                ?? throw ToolException.Failed($"The process of node {id} did not start.");
            return new NodeProcess(id, process, log);
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }

    /// <summary>Waits until the node is ready.</summary>
    /// <exception cref="ToolException">
    /// The node ended, or was not ready in time. The message contains its last output.
    /// </exception>
    public async Task ReadyAsync(TimeSpan timeout, CancellationToken stop)
    {
        var ended = EndedAsync();
        try
        {
            if (await Task.WhenAny(_ready.Task, ended).WaitAsync(timeout, stop) == _ready.Task) return;
        }
        catch (TimeoutException)
        {
            throw ToolException.Failed(
                $"Node {Id} was not ready within {timeout.TotalSeconds:0} s. {LastOutput()}");
        }

        var status = await ended;
        throw new ToolException(
            status == ExitCode.Usage ? ExitCode.Usage : ExitCode.Failed,
            $"Node {Id} ended with exit status {status} before it was ready. {LastOutput()}");
    }

    /// <summary>Waits until the process has ended and all of its output is read.</summary>
    /// <returns>Its exit status.</returns>
    public async Task<int> EndedAsync()
    {
        await _process.WaitForExitAsync();
        await _outputs;
        return _process.ExitCode;
    }

    public void Kill() => _process.Kill();

    /// <summary>Stops the node cleanly, or kills it after the timeout.</summary>
    /// <returns>Whether it stopped cleanly.</returns>
    public async Task<bool> StopAsync(TimeSpan timeout)
    {
        _process.StandardInput.Close();
        try
        {
            await EndedAsync().WaitAsync(timeout);
            return true;
        }
        catch (TimeoutException)
        {
            Kill();
            await EndedAsync();
            return false;
        }
    }

    public void Dispose()
    {
        if (IsRunning) Kill();
        _process.Dispose();
        _log.Dispose();
    }

    // On Windows, even an asynchronous read of a child's pipe blocks a thread, and a few nodes would take all threads of the pool.
    private static Task OnOwnThread(Action read) =>
        Task.Factory.StartNew(read, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void ReadOutput()
    {
        // The node writes only the ready line. Reading on makes sure that a full pipe never blocks it.
        while (_process.StandardOutput.ReadLine() is not null) _ready.TrySetResult();
    }

    private void ReadErrors()
    {
        while (_process.StandardError.ReadLine() is { } line)
        {
            _log.WriteLine(line);
            lock (_lastLines)
            {
                _lastLines.Enqueue(line);
                if (_lastLines.Count > LinesKept) _lastLines.Dequeue();
            }
        }
    }

    private string LastOutput()
    {
        lock (_lastLines)
            return _lastLines.Count == 0 ? "It wrote no output." : "Its last output:\n  " + string.Join("\n  ", _lastLines);
    }
}
