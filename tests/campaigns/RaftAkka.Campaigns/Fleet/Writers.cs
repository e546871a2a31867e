using System.Diagnostics;
using RaftAkka.Client;

namespace RaftAkka.Campaigns.Fleet;

/// <summary>A few writers, each with one write at a time, and the longest gap between two that were acknowledged.</summary>
internal sealed class Writers : IDisposable
{
    private const int Count = 4;

    private readonly CancellationTokenSource _stop = new();
    private readonly Task<List<long>>[] _writers;

    public Writers(KeyValueClient client) =>
        _writers = [.. Enumerable.Range(0, Count).Select(n => AcknowledgedAsync(client, n, _stop.Token))];

    /// <summary>Stops writing.</summary>
    /// <returns>The longest gap, in milliseconds.</returns>
    public async Task<double> LongestGapAsync()
    {
        var times = await TimesAsync();
        return times.Zip(times.Skip(1), Stopwatch.GetElapsedTime).Max().TotalMilliseconds;
    }

    /// <summary>Stops writing.</summary>
    /// <returns>When writes were acknowledged, in order and in the ticks of the stopwatch.</returns>
    public async Task<long[]> TimesAsync()
    {
        await _stop.CancelAsync();
        return [.. (await Task.WhenAll(_writers)).SelectMany(list => list).Order()];
    }

    /// <summary>
    /// The longest time without an acknowledged write between two moments. Writers also run before and after, so a gap
    /// that crosses one of the two moments is cut there.
    /// </summary>
    public static double LongestGapMs(long[] times, long from, long to)
    {
        long[] within = [from, .. times.Where(time => time > from && time < to), to];
        return within.Zip(within.Skip(1), Stopwatch.GetElapsedTime).Max().TotalMilliseconds;
    }

    public void Dispose()
    {
        // If the run was interrupted, the writers must not use a stopped client.
        _stop.Cancel();
        _stop.Dispose();
    }

    // A write with an unknown outcome does not count as acknowledged.
    private static async Task<List<long>> AcknowledgedAsync(KeyValueClient client, int writer, CancellationToken stop)
    {
        var times = new List<long>();
        for (var n = 0; !stop.IsCancellationRequested; n++)
        {
            try
            {
                await client.PutAsync($"writer-{writer}", $"{n}", cancellationToken: CancellationToken.None);
                times.Add(Stopwatch.GetTimestamp());
            }
            catch (RaftClientException failed)
            {
                Console.Error.WriteLine($"writer {writer}: {failed.Message}");
            }
        }

        return times;
    }
}
