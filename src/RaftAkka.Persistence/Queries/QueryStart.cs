using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Queries;

/// <summary>
/// Rejects a start position from which a query would skip events. Every read is linearizable, so a lagging
/// replica cannot cause a false rejection.
/// </summary>
internal static class QueryStart
{
    public static void CheckOffset(long after, long end)
    {
        if (after > end)
            throw new InvalidOperationException(
                $"The query starts after offset {after}, but the journal ends at {end}, so it would skip the "
                + "events in between. Pass an offset of this journal.");
    }

    /// <summary>
    /// Checks the sequence number at which a query by id starts. The client does this, because a server
    /// cannot distinguish such a query from an actor's recovery.
    /// </summary>
    /// <param name="client">The journal.</param>
    /// <param name="id">The persistence id.</param>
    /// <param name="after">The sequence number of the reader's last event, above 0.</param>
    /// <param name="first">The query's first page.</param>
    /// <param name="isBare">
    /// Whether the reader gave no offset, so that the number may be from before an erase or a restore.
    /// </param>
    /// <param name="token">Ends the reads.</param>
    public static async Task CheckNumberAsync(
        JournalClient client, byte[] id, long after, Page first, bool isBare, CancellationToken token)
    {
        if (after <= first.Head && !isBare) return;

        var status = await client.QueryAsync(new ReadOutcomes(id, []) { WithNumbering = true }, token)
            .ConfigureAwait(false);
        var (gaps, numbering) = (status.Gaps, status.Numbering);
        var facts = $"The query starts after event {after} of an id whose events end at {first.Head}. ";
        if (gaps.Behind(after, first.Head) is { } behind) throw new EventsLostException(behind, facts);

        // A lost event's sequence number cannot exceed the offset at which the journal resumed after the
        // loss.
        var loss = gaps.All.FirstOrDefault(gap => gap.Resumed > after);
        var skipped = numbering.Skipped.FirstOrDefault(range => range.Contains(after));
        if (loss != default && skipped.Through == loss.Resumed) throw new EventsLostException(loss, facts);
        if (gaps.ErasedAt > 0 && (after > first.Head || skipped != default))
            throw new InvalidOperationException($"{facts}The id was erased. Read it again from its start.");

        // After an erasure, an aggregate's sequence numbers continue above the erased ones, but an actor's
        // restart at 1, which makes the number ambiguous.
        if (gaps.ErasedAt > 0 && numbering.Skipped is not [(0, _), ..])
            throw Ambiguous(facts, "The id was erased");
        if (loss == default || Survives(first)) return;

        var last = new ReadPage(Source.Id, id, after - 1, after);
        if (!Survives(await client.QueryAsync(last, token).ConfigureAwait(false)))
            throw Ambiguous(facts, "The journal was restored or recovered");

        bool Survives(Page page) => page.ReadItems().Any(item => item.Position <= loss.Survived);
    }

    private static InvalidOperationException Ambiguous(string facts, string cause) => new(
        $"{facts}{cause}, so that number can stand for an event that is gone, and the query would then skip "
        + "events. Also pass the offset of your last event, or NoOffset if the number is up to date. "
        + "Otherwise read the id again from its start.");
}
