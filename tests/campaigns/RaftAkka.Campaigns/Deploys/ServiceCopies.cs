using System.Collections.Concurrent;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>One process of a copy.</summary>
internal sealed record CopyProcess(int Copy, int Release, ChildProcess Child, TimeSpan Began)
{
    /// <summary>When its host had started, and its web server listened.</summary>
    public required Task<TimeSpan> Listening { get; init; }

    /// <summary>The kinds of parts that it adds to its release.</summary>
    public required string[] Adds { get; init; }
}

internal sealed record CopyExit(int Copy, int Status);

/// <summary>Supervises the copies as Kubernetes would, and records their work, pauses and exits.</summary>
internal sealed class ServiceCopies(DeploySetup setup) : IDisposable
{
    // Only the template's logger prints the ids. The health check raft-aggregates reports what this logs.
    private const string ShardWithoutHome = "[869]";

    // The default of Kubernetes.
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30);

    private readonly NodeGroup _nodes = new();
    private readonly SortedDictionary<int, CopyProcess> _running = [];
    private readonly ConcurrentQueue<JobRecord> _work = new();
    private readonly ConcurrentQueue<HandlerRun> _runs = new();
    private readonly ConcurrentQueue<string> _missingHomes = new();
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
        var launch = new Launch(setup.CommandOf(copy, release, adds)) { Log = LogOf(copy), Consume = Read };
        var child = _nodes.Start(copy, launch);
        return _running[copy] = new(copy, release, child, began) { Listening = listening.Task, Adds = adds };

        bool Read(string line)
        {
            if (line.Contains("Application started.", StringComparison.Ordinal))
                listening.TrySetResult(DeployClock.Now);
            if (line.Contains(ShardWithoutHome, StringComparison.Ordinal))
                _missingHomes.Enqueue($"copy {copy} has reported a shard without a home: {line}");
            if (HandlerRun.Parse(copy, line) is { } run)
            {
                _runs.Enqueue(run);
                return true;
            }

            if (JobRecord.Parse(copy, line) is not { } record) return false;

            _work.Enqueue(record);
            return true;
        }
    }

    public async Task StopAsync(int copy)
    {
        var began = DeployClock.Now;
        await _nodes[copy].StopAsync(GracePeriod);
        Kill(copy);
        Note(copy, $"it had got SIGTERM at {DeployClock.Show(began)}");
    }

    /// <summary>Kills those of the copies that still run, and records the exits of all.</summary>
    public void Kill(params int[] copies)
    {
        _nodes.Kill(copies);
        Array.ForEach(copies, RecordExit);
    }

    public async Task PauseAsync(int copy, Func<Task> meanwhile)
    {
        var from = DeployClock.Now;
        _nodes.Pause(copy, isPaused: true);
        await meanwhile();
        _pauses.Add(new(copy, from, DeployClock.Now));
        _nodes.Pause(copy, isPaused: false);
    }

    /// <summary>Restarts each copy that has ended by itself, as a downed one does.</summary>
    public void RestartEnded()
    {
        foreach (var (copy, _) in _nodes.RemoveEnded())
        {
            var ended = _running[copy];
            RecordExit(copy);
            Start(copy, ended.Release, ended.Adds);
        }
    }

    /// <summary>The exits since the last call.</summary>
    public CopyExit[] TakeExits()
    {
        CopyExit[] exits = [.. _exits];
        _exits.Clear();
        return exits;
    }

    /// <summary>The handlers that have begun since the last call.</summary>
    public HandlerRun[] TakeRuns() => [.. TakeAll(_runs)];

    /// <summary>The reports of shards without a home since the last call.</summary>
    public string[] TakeMissingHomes() => [.. TakeAll(_missingHomes)];

    public void Dispose() => _nodes.Dispose();

    private static IEnumerable<T> TakeAll<T>(ConcurrentQueue<T> queue)
    {
        while (queue.TryDequeue(out var item)) yield return item;
    }

    private void RecordExit(int copy)
    {
        var status = _running[copy].Child.ExitCode!.Value;
        _running.Remove(copy);
        _exits.Add(new(copy, status));
        Note(copy, $"ended with status {status}");
    }

    private string LogOf(int copy) => Path.Combine(setup.Folder, $"copy-{copy}.log");

    // Only between two processes, because a running one has the file open.
    private void Note(int copy, string text) =>
        File.AppendAllLines(LogOf(copy), [$"{DeployClock.Show(DeployClock.Now)} campaign: {text}"]);
}
