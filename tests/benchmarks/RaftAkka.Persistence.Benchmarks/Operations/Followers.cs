using System.Diagnostics;
using RaftAkka.Cluster.Aggregates;

namespace RaftAkka.Persistence.Benchmarks.Operations;

/// <summary>Followers of histories, which read until they are disposed and check each version.</summary>
internal sealed class Followers : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _failed = new();
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly long[] _versions;
    private readonly Task[] _reads;
    private long _ticksToFirstEvent;

    public Followers(IAggregateClient<Ledger> ledgers, int count, Func<int, string> idOf)
    {
        _versions = new long[count];
        _reads =
        [
            .. Enumerable.Range(0, count).Select(number => Task.Run(
                () => FollowAsync(number, ledgers.FollowEventsAsync(idOf(number), 0, _stop.Token)))),
        ];
    }

    /// <summary>The time from the start until any follower had an event.</summary>
    public TimeSpan FirstEvent => new(_ticksToFirstEvent);

    /// <summary>Ends within about a millisecond after each follower has a version.</summary>
    public async Task ReachAsync(long version)
    {
        for (var number = 0; number < _versions.Length; number++)
            while (Volatile.Read(ref _versions[number]) < version)
                await (_failed.Task.IsCompleted ? _failed.Task : Task.Delay(1));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_reads);
        _stop.Dispose();
    }

    private async Task FollowAsync(int number, IAsyncEnumerable<AggregateEvent> events)
    {
        try
        {
            await foreach (var one in events)
            {
                if (one.Version != ++_versions[number])
                    throw new InvalidOperationException($"Version {one.Version} is out of order.");
                if (one.Version == 1)
                    Interlocked.CompareExchange(ref _ticksToFirstEvent, _clock.Elapsed.Ticks, 0);
            }
        }
        catch (Exception e)
        {
            if (!_stop.IsCancellationRequested) _failed.TrySetException(e);
        }
    }
}
