using System.Collections.Concurrent;
using RaftAkka.Campaigns.Servers;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>One process of a copy.</summary>
internal sealed record CopyProcess(int Copy, int Release, Child Child, TimeSpan Began)
{
    /// <summary>When its host had started, and its web server listened.</summary>
    public required Task<TimeSpan> Listening { get; init; }

    /// <summary>The kinds of parts that it adds to its release.</summary>
    public required string[] Adds { get; init; }
}

internal sealed record CopyExit(int Copy, int Status);

/// <summary>Starts, signals and restarts the copies, as systemd or Kubernetes would.</summary>
internal sealed class ServiceCopies(DeploySetup setup) : IDisposable
{
    // The default of Kubernetes.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    private readonly SortedDictionary<int, CopyProcess> _running = [];
    private readonly ConcurrentQueue<JobRecord> _work = new();
    private readonly List<CopyPause> _pauses = [];
    private readonly List<CopyExit> _exits = [];

    public CopyProcess[] Running => [.. _running.Values];

    public JobJudge Jobs => new([.. _work], [.. _pauses]);

    /// <summary>The copy that ran the singleton last. It also has the coordinators of the shards.</summary>
    public int Oldest => _work.Last(record => record.Job == JobJudge.Jobs[0]).Copy;

    public CopyProcess Start(int copy, int release, params string[] adds)
    {
        var listening = new TaskCompletionSource<TimeSpan>();
        var began = DeployClock.Now;
        Note(copy, string.Join(" + ", adds.Prepend($"starting release {release}")));
        var child = new Child(LogOf(copy), setup.CommandOf(copy, release, adds), line =>
        {
            if (line.Contains("Application started.", StringComparison.Ordinal))
                listening.TrySetResult(DeployClock.Now);
            if (JobRecord.Parse(copy, line) is not { } record) return false;

            _work.Enqueue(record);
            return true;
        });
        return _running[copy] = new(copy, release, child, began) { Listening = listening.Task, Adds = adds };
    }

    /// <summary>Sends SIGTERM, and SIGKILL after the grace period, and waits for the exit.</summary>
    public async Task StopAsync(int copy)
    {
        var child = _running[copy].Child;
        var began = DeployClock.Now;
        child.Signal("TERM");
        await child.WaitForExitAsync().WaitAsync(GracePeriod)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        child.Signal("KILL");
        await RemoveAsync(copy);
        Note(copy, $"it had got SIGTERM at {DeployClock.Show(began)}");
    }

    public async Task KillAsync(params int[] copies)
    {
        foreach (var copy in copies) _running[copy].Child.Signal("KILL");
        foreach (var copy in copies) await RemoveAsync(copy);
    }

    public async Task PauseAsync(int copy, Func<Task> meanwhile)
    {
        var child = _running[copy].Child;
        var from = DeployClock.Now;
        child.Signal("STOP");
        await meanwhile();
        _pauses.Add(new(copy, from, DeployClock.Now));
        child.Signal("CONT");
    }

    /// <summary>Restarts each copy that has ended by itself, as a downed one does.</summary>
    public async Task RestartEndedAsync()
    {
        foreach (var ended in Running.Where(process => process.Child.ExitCode is not null))
        {
            await RemoveAsync(ended.Copy);
            Start(ended.Copy, ended.Release, ended.Adds);
        }
    }

    /// <summary>The exits since the last call.</summary>
    public CopyExit[] TakeExits()
    {
        CopyExit[] exits = [.. _exits];
        _exits.Clear();
        return exits;
    }

    public void Dispose()
    {
        foreach (var process in _running.Values) process.Child.Dispose();
        _running.Clear();
    }

    private async Task RemoveAsync(int copy)
    {
        var child = _running[copy].Child;
        await child.WaitForExitAsync();
        var status = child.ExitCode!.Value;
        _running.Remove(copy);
        child.Dispose();
        _exits.Add(new(copy, status));
        Note(copy, $"ended with status {status}");
    }

    private string LogOf(int copy) => Path.Combine(setup.Folder, $"copy-{copy}.log");

    // Only between two processes, because a running one has the file open.
    private void Note(int copy, string text) =>
        File.AppendAllLines(LogOf(copy), [$"{DeployClock.Show(DeployClock.Now)} campaign: {text}"]);
}
