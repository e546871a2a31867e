using Akka.Persistence;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Recovers actors. Akka asks for the snapshot, then for the highest sequence number, and then for the
/// events. The first reply also carries the first page of events, so a short recovery takes one round trip.
/// </summary>
internal sealed class EventReplays(
    Func<JournalClient> client, Payloads payloads, EventWriter writer, SkippedSnapshots? skipped = null)
{
    // Limits the cache: Akka skips the replay if the actor wants no events, which leaves its page unclaimed.
    private const int FirstPagesMax = 512;

    private readonly Dictionary<string, (long After, Page Page)> _firstPages = new(StringComparer.Ordinal);

    /// <summary>Creates the flow-control window for a replay that has more than one page.</summary>
    public Func<ReplayWindow?>? OpenWindow { get; init; }

    public async Task<long> ReadHighestAsync(string id, long after, CancellationToken token)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        await writer.EndedAsync(id, after).WaitAsync(token).ConfigureAwait(false);
        after = Math.Max(after, 0);

        // Use the offset from the snapshot load, to check that no erasure or data loss has happened since.
        var journal = client();
        var actor = ActorHistory.Of(journal, name);
        var atLoad = actor?.Loaded?.Journal == journal ? actor.Loaded : null;
        var ahead = actor is null ? null : journal.ReadAhead.Take(name, actor, after);

        // Yield, or the journal actor would deserialize the events itself and block all other requests.
        if (ahead is not null) await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var page = ahead
            ?? await journal.ReadAsync(Source.Id, name, after, long.MaxValue, token, atLoad?.Offset)
                .ConfigureAwait(false);
        if (ahead is null && atLoad is not null && atLoad.Offset != page.LastOffset)
        {
            await RequireSameHistoryAsync(id, name, after, atLoad.Offset, token).ConfigureAwait(false);
            if (await IsNumberUsedSinceLoadAsync(name, after, atLoad, page, token).ConfigureAwait(false))
                throw new InvalidOperationException(
                    $"After snapshot {after} of \"{id}\" was loaded, another writer stored or deleted "
                    + "events up to that number, which the recovery would skip. Start the actor again.",
                    new IdErasedException());
        }

        actor?.OnRead(journal, page);
        skipped?.CheckReplay(id, after, page.DeletedTo);
        if (ahead is null && page.DeletedTo > after)
            await RequireNoNewerSnapshotAsync(id, name, after, token).ConfigureAwait(false);

        lock (_firstPages)
        {
            if (_firstPages.Count == FirstPagesMax) _firstPages.Clear();
            if (page.Head > after && page.Items.Length <= Page.KeptBytesMax) _firstPages[id] = (after, page);
            else _firstPages.Remove(id);
        }

        return page.Head;
    }

    public async Task ReplayAsync(
        string id, long from, long to, long max, Action<IPersistentRepresentation> deliver)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        var (after, decoder) = (Math.Max(from, 1) - 1, new EventDecoder(payloads));
        var page = TakeFirstPage(id, after, to);
        if (page is null)
        {
            page = await ReadAsync().ConfigureAwait(false);
            ActorHistory.Of(client(), name)?.OnRead(client(), page);
            if (page.DeletedTo > after)
                await RequireNoNewerSnapshotAsync(id, name, after, default).ConfigureAwait(false);
        }

        using var window = page.Reached < Math.Min(to, page.Head) ? OpenWindow?.Invoke() : null;
        while (true)
        {
            // Akka caps `to` at the highest sequence number that it has read, so a lower head means lost
            // events.
            if (page.Head < to && to != long.MaxValue)
                throw new InvalidOperationException(
                    $"The id \"{id}\" was erased or lost during its recovery: its highest sequence number "
                    + $"fell from {to} to {page.Head}. Start the actor again.", new IdErasedException());

            foreach (var (_, record) in page.ReadItems())
            {
                if (max-- <= 0 || EventDecoder.SequenceNrOf(record.Span) > to) return;

                // An event that the upcaster drops still counts towards `max`, like one that an adapter
                // drops.
                if (decoder.Read(record.Span) is { } stored) deliver(stored);
            }

            after = page.Reached;
            if (max <= 0 || after >= Math.Min(to, page.Head)) return;

            if (window is not null) await window.AdvanceAsync().ConfigureAwait(false);
            page = await ReadAsync().ConfigureAwait(false);
            window?.RequireRecovery();
            if (page.DeletedTo > after)
                throw new InvalidOperationException(
                    $"The events of \"{id}\" were deleted up to {page.DeletedTo} while its recovery was "
                    + $"at {after}. The recovery fails, because it would skip events. Start the actor "
                    + "again.");
        }

        Task<Page> ReadAsync() => client().ReadAsync(Source.Id, name, after, to, CancellationToken.None);
    }

    // A restore can lose a snapshot without losing any event. If a rejected event used up that snapshot's
    // sequence number, another writer may since have stored an event with that number, which this recovery
    // would skip.
    private async Task RequireSameHistoryAsync(
        string id, byte[] name, long number, long offsetAtLoad, CancellationToken token)
    {
        var gaps = await client().GapsAsync(token, name).ConfigureAwait(false);
        if (gaps.HasLossSince(offsetAtLoad))
            throw new EventsLostException(
                gaps.All[^1],
                $"Snapshot {number} of \"{id}\" was loaded before a loss. Start the actor again. ");

        // Check for an erasure here too, because the page read does not check offset 0 (an empty journal).
        if (gaps.ErasedAt > offsetAtLoad)
            throw new InvalidOperationException(
                $"Snapshot {number} of \"{id}\" was loaded before an erase. Start the actor again.",
                new IdErasedException());
    }

    // Below feature level 7, erasing an id without events leaves no marker, and frees its snapshot's sequence
    // numbers for reuse. So, like StoreSnapshotAhead, this checks whether an event up to the snapshot's
    // number has been stored since the load.
    private async Task<bool> IsNumberUsedSinceLoadAsync(
        byte[] name, long number, JournalAtLoad atLoad, Page now, CancellationToken token)
    {
        if (atLoad.Highest > 0 || now.Head == 0) return false;
        if (atLoad.Highest == 0 && now.DeletedTo > 0) return true;

        var query = new ReadPage(Source.Id, name, 0, number);
        return (await client().QueryAsync(query, token).ConfigureAwait(false)).LastPosition() > atLoad.Offset;
    }

    // Since the snapshot load, an earlier incarnation of the actor may have saved a newer snapshot and
    // deleted the events before it.
    private async Task RequireNoNewerSnapshotAsync(
        string id, byte[] name, long after, CancellationToken token)
    {
        if (ActorHistory.Of(client(), name)?.HasNewestSnapshot != true) return;

        var query = new FindSnapshot(name, new SnapshotRange(From: after + 1, To: long.MaxValue));
        if ((await client().QueryAsync(query, token).ConfigureAwait(false)).Header is { } newer)
            throw new InvalidOperationException(
                $"While \"{id}\" recovered from number {after}, another writer saved snapshot "
                + $"{newer.SequenceNr} and deleted events before it. The recovery fails, because it would "
                + "lack them. Start the actor again.");
    }

    // The cached page may come from another recovery of the same id, so use it only if its head reaches `to`.
    private Page? TakeFirstPage(string id, long after, long to)
    {
        lock (_firstPages)
            return _firstPages.Remove(id, out var first) && first.After == after && first.Page.Head >= to
                ? first.Page
                : null;
    }
}
