using Akka.Persistence;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Recovers actors. Akka asks for the snapshot, then for the highest sequence number, and then for the
/// events. The first answer brings the first page along, so a short recovery has one round trip.
/// </summary>
internal sealed class EventReplays(
    Func<JournalClient> client, Payloads payloads, EventWriter writer, SkippedSnapshots? skipped = null)
{
    // Akka does not ask for events if the actor wants none, so pages can remain.
    private const int FirstPagesMax = 512;

    private readonly Dictionary<string, (long After, Page Page)> _firstPages = new(StringComparer.Ordinal);

    /// <summary>Makes the window of a replay that has more than one page.</summary>
    public Func<ReplayWindow?>? OpenWindow { get; init; }

    public async Task<long> ReadHighestAsync(string id, long after, CancellationToken token)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        await writer.EndedAsync(id, after).WaitAsync(token).ConfigureAwait(false);
        after = Math.Max(after, 0);

        // The events must be of the same history as the snapshot.
        var journal = client();
        var actor = ActorHistory.Of(journal, name);
        var atLoad = actor?.Loaded?.Journal == journal ? actor.Loaded : null;
        var ahead = actor is null ? null : journal.ReadAhead.Take(name, actor, after);

        // Otherwise the journal's actor would deserialize the events, while all other requests wait.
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
            // Akka lowers the bound to the highest number that the recovery has found.
            if (page.Head < to && to != long.MaxValue)
                throw new InvalidOperationException(
                    $"The id \"{id}\" was erased or lost during its recovery: its highest sequence number "
                    + $"fell from {to} to {page.Head}. Start the actor again.", new IdErasedException());

            foreach (var (_, record) in page.ReadItems())
            {
                if (max-- <= 0 || EventDecoder.SequenceNrOf(record.Span) > to) return;

                // An event that is mended to none counts for the limit, like one that an adapter drops.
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

    // A restore can lose a snapshot and no event. If a rejected event has used up that snapshot's number,
    // another writer may since have stored an event with it, which this recovery would skip.
    private async Task RequireSameHistoryAsync(
        string id, byte[] name, long number, long offsetAtLoad, CancellationToken token)
    {
        var gaps = await client().GapsAsync(token, name).ConfigureAwait(false);
        if (gaps.HasLossSince(offsetAtLoad))
            throw new EventsLostException(
                gaps.All[^1],
                $"Snapshot {number} of \"{id}\" was loaded before a loss. Start the actor again. ");

        // The read does not check an offset of 0, which a journal without any event has.
        if (gaps.ErasedAt > offsetAtLoad)
            throw new InvalidOperationException(
                $"Snapshot {number} of \"{id}\" was loaded before an erase. Start the actor again.",
                new IdErasedException());
    }

    // Before feature level 7, the erase of an id without events leaves no mark, and frees the numbers of its
    // snapshot. So, as for StoreSnapshotAhead, no event up to that number may have been stored since the
    // load.
    private async Task<bool> IsNumberUsedSinceLoadAsync(
        byte[] name, long number, JournalAtLoad atLoad, Page now, CancellationToken token)
    {
        if (atLoad.Highest > 0 || now.Head == 0) return false;
        if (atLoad.Highest == 0 && now.DeletedTo > 0) return true;

        var query = new ReadPage(Source.Id, name, 0, number);
        return (await client().QueryAsync(query, token).ConfigureAwait(false)).LastPosition() > atLoad.Offset;
    }

    // Since the load, an earlier incarnation may have saved a snapshot, and deleted the events before that.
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

    // The page may be that of another recovery of the same id, so it must be as new as this one's bound.
    private Page? TakeFirstPage(string id, long after, long to)
    {
        lock (_firstPages)
            return _firstPages.Remove(id, out var first) && first.After == after && first.Page.Head >= to
                ? first.Page
                : null;
    }
}
