using System.Diagnostics;
using System.Net;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>Sends loads, and checks the answers. A failed request or a wrong total throws.</summary>
internal sealed class CounterCallers(IPEndPoint[] instances)
{
    public const int Counters = 10_000;
    public const int ConnectionsMax = 128;

    /// <summary>The number of further counters that one turn of a cold load uses.</summary>
    public const int ColdCounters = 4000;

    private readonly int[] _sent = new int[Counters];
    private readonly int[] _acknowledged = new int[Counters];
    private int _coldUsed;
    private int _loads;

    /// <summary>Writes each counter once. Some writes are sent twice, and must count once.</summary>
    public Task FillAsync(int counters = Counters) => ForEachAsync(counters, async (connection, counter) =>
    {
        var key = NewKey();
        await connection.AddAsync(counter, key);
        if (counter % 100 == 0) await connection.AddAsync(counter, key);
        _sent[counter]++;
        _acknowledged[counter]++;
    });

    /// <summary>Writes so many further counters once, for <see cref="SendColdAsync"/>.</summary>
    public Task FillColdAsync(int count) =>
        ForEachAsync(count, (connection, number) => connection.AddAsync(Counters + number, NewKey()));

    /// <summary>Reads or writes some of those counters, each for the first time.</summary>
    /// <returns>The latencies, in ms.</returns>
    public async Task<List<double>> SendColdAsync(CounterLoad load)
    {
        var (latencies, first) = (new double[ColdCounters], Counters + _coldUsed);
        _coldUsed += ColdCounters;
        await ForEachAsync(ColdCounters, async (connection, number) =>
        {
            var (counter, began) = (first + number, Stopwatch.GetTimestamp());
            if (load.WriteShare == 0) Check(counter, await connection.ReadAsync(counter), least: 1, most: 1);
            else Check(counter, await connection.AddAsync(counter, NewKey()), least: 2, most: 2);
            latencies[number] = Stopwatch.GetElapsedTime(began).TotalMilliseconds;
        });
        return [.. latencies];
    }

    /// <returns>The latencies, in ms.</returns>
    public Task<List<double>> SendAsync(CounterLoad load, TimeSpan duration)
    {
        // A single connection goes to another instance each time, because only one of them has the leader.
        var first = _loads++ % instances.Length;
        return SendAsync(load, [.. instances[first..], .. instances[..first]], time => time >= duration);
    }

    /// <param name="load">The load.</param>
    /// <param name="targets">The instances that get it.</param>
    /// <param name="isOver">Gets the time since the start.</param>
    /// <returns>The latencies, in ms.</returns>
    public async Task<List<double>> SendAsync(
        CounterLoad load, IPEndPoint[] targets, Func<TimeSpan, bool> isOver)
    {
        var (all, clock) = (new List<double>(), Stopwatch.StartNew());
        await ConnectAsync(targets, load.Connections, async (connection, _) =>
        {
            var latencies = new List<double>();
            do
            {
                var began = clock.Elapsed;
                var counter = Random.Shared.Next(load.Ids);
                if (Random.Shared.NextDouble() < load.WriteShare) await AddAsync(connection, counter);
                else await ReadAsync(connection, counter);
                latencies.Add((clock.Elapsed - began).TotalMilliseconds);
            }
            while (!isOver(clock.Elapsed));

            lock (all) all.AddRange(latencies);
        });
        return all;
    }

    /// <summary>Adds to each counter once.</summary>
    public Task WriteAllAsync() => ForEachAsync(Counters, AddAsync);

    /// <summary>Reads each counter at each instance.</summary>
    public async Task ReadAllAsync(int counters = Counters)
    {
        foreach (var instance in instances) await ForEachAsync([instance], counters, ReadAsync);
    }

    /// <summary>Call it after additions that have not come from these callers.</summary>
    public void OnAddedToEach(int count)
    {
        foreach (ref var total in _sent.AsSpan()) total += count;
        foreach (ref var total in _acknowledged.AsSpan()) total += count;
    }

    public static string NewKey() => $"{Random.Shared.NextInt64():x16}{Random.Shared.NextInt64():x16}";

    public Task ForEachAsync(int counters, Func<CounterConnection, int, Task> send) =>
        ForEachAsync(instances, counters, send);

    private async Task AddAsync(CounterConnection connection, int counter)
    {
        Interlocked.Increment(ref _sent[counter]);
        await connection.AddAsync(counter, NewKey());
        Interlocked.Increment(ref _acknowledged[counter]);
    }

    // A total has each addition that was acknowledged before the read, and none that was sent after it.
    private async Task ReadAsync(CounterConnection connection, int counter)
    {
        var least = Volatile.Read(ref _acknowledged[counter]);
        var total = await connection.ReadAsync(counter);
        Check(counter, total, least, most: Volatile.Read(ref _sent[counter]));
    }

    private static void Check(int counter, int total, int least, int most)
    {
        if (total < least || total > most)
            throw new InvalidOperationException($"Counter {counter} is {total}, and not {least} to {most}.");
    }

    private static Task ForEachAsync(
        IPEndPoint[] instances, int counters, Func<CounterConnection, int, Task> send) =>
        ConnectAsync(instances, ConnectionsMax, async (connection, number) =>
        {
            for (var counter = number; counter < counters; counter += ConnectionsMax)
                await send(connection, counter);
        });

    private static Task ConnectAsync(
        IPEndPoint[] instances, int count, Func<CounterConnection, int, Task> use) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(async number =>
        {
            using var connection = new CounterConnection();
            await connection.OpenAsync(instances[number % instances.Length]);
            await use(connection, number);
        }));
}
