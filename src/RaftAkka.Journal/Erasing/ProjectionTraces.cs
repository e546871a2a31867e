using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Erasing;

/// <summary>Removes what projections keep about erased ids, or are about to store.</summary>
internal sealed class ProjectionTraces(IStateWriter state, Counters counters, ProjectionTable table)
{
    /// <summary>
    /// Deletes the records of an id's skipped events, and the totals with the id as their key.
    /// </summary>
    public void Remove(ReadOnlySpan<byte> id)
    {
        foreach (var (name, record) in table.ToArray())
        {
            if (record.Skipped > 0) DeleteAll(Keys.Skipped(name, id));
            if (!counters.HasStrictRules) continue;

            byte[] total = [.. Keys.Totals(name), .. id];
            if (state.Find(total) is not null) state.Delete(total);
        }
    }

    /// <summary>
    /// Ends the workers' claims, so that they store no effects of erased events that they have already read.
    /// Below feature level 7, no erase notice follows those events.
    /// </summary>
    /// <param name="projections">The projections that had yet to handle the events.</param>
    /// <param name="id">The id of the events.</param>
    public void EndClaims(IEnumerable<byte[]> projections, ReadOnlySpan<byte> id)
    {
        foreach (var name in projections)
            table.PutAndWake(name, table.Find(name)!.WithoutClaimOf(Slices.Of(id)));
    }

    /// <summary>
    /// Clears the failures whose event no longer exists, because their texts identify the event and may quote
    /// it. The failed event is the one right after the worker's stored offset.
    /// </summary>
    public void ClearFailures()
    {
        foreach (var (name, record) in table.ToArray())
        {
            SliceOwner[] owners = [.. record.Owners.Select((owner, worker) =>
                owner.Failure.IsEmpty || Exists(name, record.LowestOffset(record.SlicesOf(worker)) + 1)
                    ? owner
                    : owner with { Failure = default })];
            if (!owners.SequenceEqual(record.Owners)) table.Put(name, record with { Owners = owners });
        }
    }

    private bool Exists(byte[] name, long offset) => ProjectionFeed.Find(state, name, offset) is not null;

    // Skips an empty range, because each range deletion slows the storage engine's later reads.
    private void DeleteAll(byte[] prefix)
    {
        var end = Keys.EndOf(prefix);
        using (var first = state.Scan(prefix, end))
            if (!first.MoveNext()) return;
        state.DeleteRange(prefix, end);
    }
}
