using System.Globalization;
using RaftAkka.Campaigns.Fleet;
using RaftAkka.Protocol;

namespace RaftAkka.Campaigns.Stress;

/// <summary>Far more queries than the state machine can answer, each one with a full page of entries.</summary>
internal sealed class HeavyQueries() : Stressor("queries", "queries at a machine that is too slow for them")
{
    private const int Entries = 20_000;
    private const int ValueBytes = 100;
    private const int QueriesAtOnce = 3_000;

    public override Task PrepareAsync(StateFleet cluster) => cluster.WriteAsync(Entries, Entries, ValueBytes);

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var (done, refused) = await RepeatAsync(
            QueriesAtOnce, _ => cluster.Keys.ListPageAsync("key-", cancellationToken: CancellationToken.None), stop);
        return string.Create(CultureInfo.InvariantCulture, $"{done:N0} pages of 512 KiB, {refused:N0} refused");
    }
}

/// <summary>Readers that go through all of a large store, page by page, at any server.</summary>
internal sealed class LargeLists() : Stressor("lists", "lists of a large store")
{
    // With a heap of 256 MiB, the store refuses more than 42 MiB. These entries take 96% of that.
    private const int Entries = 100_000;
    private const int ValueBytes = 300;
    private const int ListsAtOnce = 16;

    public override Task PrepareAsync(StateFleet cluster) => cluster.WriteAsync(Entries, Entries, ValueBytes);

    public override async Task<string> RunAsync(StateFleet cluster, CancellationToken stop)
    {
        var read = 0L;
        var stale = cluster.Keys.WithReads(ReadConsistency.Stale);
        var (done, refused) = await RepeatAsync(ListsAtOnce, async number =>
        {
            await foreach (var _ in (number % 2 == 0 ? stale : cluster.Keys).ListAsync("", cancellationToken: stop))
                Interlocked.Increment(ref read);
        }, stop);
        return string.Create(CultureInfo.InvariantCulture,
            $"{read:N0} entries in {done:N0} whole lists, {refused:N0} refused or cut short");
    }
}
