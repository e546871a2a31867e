using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Queries;

/// <summary>Reads the pauses and the message counts, for callers that poll often. Thread-safe.</summary>
/// <param name="journal">The journal.</param>
/// <param name="clock">Measures how long ago the servers rejected a query.</param>
/// <param name="ownQueues">The queues that a role which is limited to some names may read.</param>
internal sealed class DeliveryReader(JournalClient journal, TimeProvider clock, Func<string[]> ownQueues)
{
    public static readonly Deliveries Nothing = new(Pauses.None, []);

    // Servers log each rejection, so a rejected query is not repeated for a while. The wait is shorter if a
    // 0.8.0 server does not know the query, because that server may be upgraded soon.
    private static readonly TimeSpan RoleMemory = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ReleaseMemory = TimeSpan.FromMinutes(1);

    private readonly long _start = clock.GetTimestamp();
    private long _limitedUntil;
    private long _unknownUntil;

    private long Now => clock.GetElapsedTime(_start).Ticks;

    public async Task<Deliveries> ReadAsync(CancellationToken token)
    {
        if (Now < Volatile.Read(ref _unknownUntil)) return Nothing;

        try
        {
            if (Now >= Volatile.Read(ref _limitedUntil))
                return await ReadAsync("", token).ConfigureAwait(false);
        }
        catch (NotPermittedException)
        {
            Volatile.Write(ref _limitedUntil, Now + RoleMemory.Ticks);
        }

        var own = await Task.WhenAll(ownQueues().Select(queue => ReadAsync(queue, token)))
            .ConfigureAwait(false);
        return new(
            (own.FirstOrDefault() ?? Nothing).Pauses,
            [.. own.SelectMany(one => one.Queues).DistinctBy(counts => counts.Queue)]);
    }

    /// <summary>Reads one page of a queue's failing and parked messages, and returns the first few.</summary>
    public async Task<IEnumerable<StoredReminder>> FindTroubledAsync(
        string queue, int countMax, CancellationToken token)
    {
        byte[] name = Encoding.UTF8.GetBytes(queue), prefix = queue.EndsWith('/') ? name : [.. name, 0xFF];
        var page = await journal.QueryIfKnownAsync(new ListTroubled(prefix), token).ConfigureAwait(false);
        return (page ?? []).Take(countMax);
    }

    private async Task<Deliveries> ReadAsync(string prefix, CancellationToken token)
    {
        var query = new ReadDeliveries(Encoding.UTF8.GetBytes(prefix));
        if (await journal.QueryIfKnownAsync(query, token).ConfigureAwait(false) is { } known) return known;

        Volatile.Write(ref _unknownUntil, Now + ReleaseMemory.Ticks);
        return Nothing;
    }
}
