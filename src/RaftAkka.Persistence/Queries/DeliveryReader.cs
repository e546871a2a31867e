using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Queries;

/// <summary>Reads the pauses and the counts of messages, for those that ask often. Thread-safe.</summary>
/// <param name="journal">The journal.</param>
/// <param name="clock">Times the refusals of servers.</param>
/// <param name="ownQueues">The queues that a role which is limited to some names may read.</param>
internal sealed class DeliveryReader(JournalClient journal, TimeProvider clock, Func<string[]> ownQueues)
{
    public static readonly Deliveries Nothing = new(Pauses.None, []);

    // Servers log what they refuse, so a refused query is not repeated for some time. A server of 0.8.0 does
    // not know the query, and may be upgraded soon.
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

    /// <summary>Reads one page of a queue's failing and parked messages, and keeps the first.</summary>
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
