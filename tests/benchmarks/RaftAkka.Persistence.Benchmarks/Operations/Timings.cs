using System.Diagnostics;

namespace RaftAkka.Persistence.Benchmarks.Operations;

/// <summary>The milliseconds of operations at a small size, and at ten times that size.</summary>
internal sealed class Timings
{
    private readonly PairedFigures _figures = new("ms, large", "ms, small");

    public bool IsLarge { get; set; }

    /// <summary>While this is true, operations run but do not count.</summary>
    public bool IsWarmUp { get; set; }

    public void Add(string row, TimeSpan time)
    {
        if (!IsWarmUp) _figures.Add(row, isLeft: IsLarge, time.TotalMilliseconds);
    }

    public async Task AddAsync(string row, Func<Task> operation)
    {
        var clock = Stopwatch.StartNew();
        await operation();
        Add(row, clock.Elapsed);
    }

    /// <summary>Times an operation, whose wrong answer ends the run.</summary>
    public Task AddAsync(string row, long expected, Func<Task<long>> operation) => AddAsync(row, async () =>
    {
        if (await operation() is var answer && answer != expected)
            throw new InvalidOperationException($"{row}: expected {expected}, but got {answer}");
    });

    public void Print() => _figures.Print();
}
