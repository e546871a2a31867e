using System.Diagnostics;
using System.Net;

namespace RaftAkka.Persistence.Benchmarks.Rivals;

/// <summary>A closed loop: each connection sends a request for a random counter after each answer.</summary>
internal sealed record CounterLoad(string Name, bool Writes, int Counters, int Connections);

/// <summary>Sends loads, and checks the answers. A failed request or a wrong total throws.</summary>
internal sealed class CounterCallers(IPEndPoint[] instances)
{
    public const int Counters = 10_000;
    public const int ConnectionsMax = 128;

    private readonly int[] _acknowledged = new int[Counters];

    /// <summary>Writes each counter once. Some writes are sent twice, and must count once.</summary>
    public Task FillAsync() => ForEachAsync(Counters, async (connection, counter) =>
    {
        var key = NewKey();
        await connection.AddAsync(counter, key);
        if (counter % 100 == 0) await connection.AddAsync(counter, key);
        _acknowledged[counter]++;
    });

    /// <returns>The latencies, in ms.</returns>
    public async Task<List<double>> SendAsync(CounterLoad load, TimeSpan duration)
    {
        var (all, clock) = (new List<double>(), Stopwatch.StartNew());
        await ConnectAsync(load.Connections, async (connection, _) =>
        {
            var latencies = new List<double>();
            do
            {
                var began = clock.Elapsed;
                await SendAsync(connection, Random.Shared.Next(load.Counters), load.Writes);
                latencies.Add((clock.Elapsed - began).TotalMilliseconds);
            }
            while (clock.Elapsed < duration);

            lock (all) all.AddRange(latencies);
        });
        return all;
    }

    public Task ReadAllAsync() =>
        ForEachAsync(Counters, (connection, counter) => SendAsync(connection, counter, writes: false));

    /// <summary>Call it after additions that have not come from these callers.</summary>
    public void OnAddedToEach(int count)
    {
        foreach (ref var total in _acknowledged.AsSpan()) total += count;
    }

    public static string NewKey() => $"{Random.Shared.NextInt64():x16}{Random.Shared.NextInt64():x16}";

    // No load mixes reads and writes, so a read has exactly one right answer.
    private async Task SendAsync(CounterConnection connection, int counter, bool writes)
    {
        if (writes)
        {
            await connection.AddAsync(counter, NewKey());
            Interlocked.Increment(ref _acknowledged[counter]);
        }
        else if (await connection.ReadAsync(counter) is var total && total != _acknowledged[counter])
            throw new InvalidOperationException(
                $"Counter {counter} is {total}, after {_acknowledged[counter]} acknowledged additions.");
    }

    public Task ForEachAsync(int counters, Func<CounterConnection, int, Task> send) =>
        ConnectAsync(ConnectionsMax, async (connection, number) =>
        {
            for (var counter = number; counter < counters; counter += ConnectionsMax)
                await send(connection, counter);
        });

    // A single connection goes to a random instance, because only one of them has the leader.
    private Task ConnectAsync(int count, Func<CounterConnection, int, Task> use)
    {
        var first = Random.Shared.Next(instances.Length);
        return Task.WhenAll(Enumerable.Range(0, count).Select(async number =>
        {
            using var connection = new CounterConnection();
            await connection.OpenAsync(instances[(first + number) % instances.Length]);
            await use(connection, number);
        }));
    }
}
