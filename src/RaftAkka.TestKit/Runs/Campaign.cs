namespace RaftAkka.TestKit.Runs;

/// <summary>Runs consecutive seeds, several at a time, until enough of them have broken a promise.</summary>
internal sealed class Campaign(RunSettings settings, ulong first, ulong last)
{
    private readonly Lock _lock = new();
    private readonly SortedList<ulong, RunResult> _broken = [];
    private ulong _next = first;
    private bool _isStopped;

    public int Workers { get; init; } = 1;

    public int ViolationsMax { get; init; } = 1;

    /// <summary>The file for all events, if the campaign has one seed.</summary>
    public string? TraceFile { get; init; }

    /// <summary>Is called after each seed, by one thread at a time.</summary>
    public Action<RunResult>? SeedEnded { get; set; }

    public Summary Summary { get; } = new(first);

    /// <summary>The seeds that broke a promise, in order. The first one does not depend on the number of workers.</summary>
    public IReadOnlyList<RunResult> Broken => [.. _broken.Values];

    /// <summary>Begins no other seed.</summary>
    public void Stop()
    {
        lock (_lock) _isStopped = true;
    }

    public void Run()
    {
        // A new thread has no synchronization context, which would take the continuations of users away from it.
        var workers = Enumerable.Range(0, Workers).Select(_ => new Thread(Work) { IsBackground = true }).ToArray();
        foreach (var worker in workers) worker.Start();
        foreach (var worker in workers) worker.Join();
    }

    private void Work()
    {
        while (Next() is { } seed)
        {
            var result = RunSeed(seed);
            lock (_lock)
            {
                Summary.Add(result);
                if (result.Violations.Count > 0) _broken.Add(seed, result);
                SeedEnded?.Invoke(result);
            }
        }
    }

    private RunResult RunSeed(ulong seed)
    {
        try
        {
            using var trace = TraceFile is null ? null : new StreamWriter(TraceFile);
            return new SeedRun(seed, settings, trace).Run();
        }
        catch (Exception failure)
        {
            // On this thread, the exception would end the process without naming the seed.
            return RunResult.Failed(seed, failure);
        }
    }

    private ulong? Next()
    {
        lock (_lock)
        {
            if (_broken.Count >= ViolationsMax || _isStopped) return null;

            _isStopped = _next == last;
            return _next++;
        }
    }
}
