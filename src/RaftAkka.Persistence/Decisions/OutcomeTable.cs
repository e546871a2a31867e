using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The revisions of aggregates, and their keys with their outcomes. Times are in ticks.</summary>
internal sealed class OutcomeTable(IStateWriter state, Counters counters)
{
    // More than one write can add, so the deletion catches up.
    private const int ExpiredAtOnceMax = 2 * JournalLimits.DecisionsMax;

    // Each scan ends the engine's batch of puts.
    private const long ExpiryInterval = TimeSpan.TicksPerSecond;

    private (long Through, byte[] UndeletedFrom) _expired = ReadExpired(state);

    /// <summary>The time up to which outcomes have expired. It never falls, whatever clocks do.</summary>
    public long ExpiredThrough => _expired.Through;

    /// <returns>That time, and the first expired outcome that is not deleted yet; empty if none.</returns>
    public static (long Through, byte[] UndeletedFrom) ReadExpired(IStateReader view)
    {
        if (view.Find(DecisionKeys.Expiry) is not { } stored) return (0, []);

        var fields = new Unpacker(stored);
        return (fields.Number(), fields.Rest.ToArray());
    }

    public static long ReadRevision(IStateReader view, long owner) =>
        view.Find(DecisionKeys.Revision(owner)) is { } stored ? new Unpacker(stored).Number() : 0;

    public long RevisionOf(KnownId id) =>
        counters.MayHaveDecisions ? id.Revision ??= ReadRevision(state, id.Record.Number) : 0;

    public void SetRevision(KnownId id, long revision)
    {
        using var value = new Packer();
        state.Put(DecisionKeys.Revision(id.Record.Number), value.Number(revision).Written);
        id.Revision = revision;
    }

    /// <summary>
    /// Whether a key is unused. It deletes an expired use, whose expiry would hit the next.
    /// </summary>
    public bool TryFree(long owner, ReadOnlySpan<byte> name)
    {
        var key = DecisionKeys.Key(owner, name);
        if (KeyRecord.Find(state, key) is not { } record) return true;
        if (record.Counts(ExpiredThrough)) return false;

        Delete(key, record);
        return true;
    }

    /// <summary>Stores a key that <see cref="TryFree"/> has found unused.</summary>
    public void Add(long owner, ReadOnlySpan<byte> name, KeyRecord record, ReadOnlySpan<byte> outcome)
    {
        if (!record.Counts(ExpiredThrough)) return;

        var key = DecisionKeys.Key(owner, name);
        using var value = new Packer();
        state.Put(key, record.WriteTo(value).Written);
        if (record.Expiry <= ExpiredThrough) return;

        value.Clear().Number(record.IsPermanent ? 1 : 0).Raw(outcome);
        state.Put(DecisionKeys.Outcome(record.Expiry, key), value.Written);
    }

    /// <summary>Lets the outcomes up to a time expire, and deletes some of them.</summary>
    public void Expire(long now)
    {
        var (through, from) = _expired;
        if (from is [] && now < through + ExpiryInterval) return;

        // The engine skips deleted keys slowly, so the scan begins behind them.
        if (from is []) from = DecisionKeys.FirstOutcomeAfter(through);
        through = Math.Max(through, now);
        _expired = (through, DeleteExpired(from, through));
        using var value = new Packer();
        state.Put(DecisionKeys.Expiry, value.Number(through).Raw(_expired.UndeletedFrom).Written);
    }

    /// <summary>Deletes some of what an erased id has here.</summary>
    /// <returns>The number of keys; below the budget only if none is left.</returns>
    public int DeleteOf(long owner, int budget)
    {
        if (!counters.MayHaveDecisions || ReadRevision(state, owner) == 0) return 0;

        var (count, progress) = (0, DecisionKeys.ErasedThrough(owner));
        using var keys = state.Scan(
            state.Find(progress) ?? DecisionKeys.Key(owner), DecisionKeys.Key(owner + 1));
        while (keys.MoveNext())
        {
            Delete(keys.Key, KeyRecord.Decode(keys.Value));
            count += 2;
            if (count < budget) continue;

            state.Put(progress, keys.Key);
            return count;
        }

        state.Delete(progress);
        state.Delete(DecisionKeys.Revision(owner));
        return count;
    }

    private void Delete(ReadOnlySpan<byte> key, KeyRecord record)
    {
        state.Delete(DecisionKeys.Outcome(record.Expiry, key));
        state.Delete(key);
    }

    private byte[] DeleteExpired(byte[] from, long through)
    {
        using var outcomes = state.Scan(from, DecisionKeys.FirstOutcomeAfter(through));
        for (var count = 0; outcomes.MoveNext(); count++)
        {
            if (count == ExpiredAtOnceMax) return outcomes.Key.ToArray();

            var isPermanent = outcomes.Value[0] == 1;
            if (!isPermanent) state.Delete(DecisionKeys.KeyOfOutcome(outcomes.Key));
            state.Delete(outcomes.Key);
        }

        return [];
    }
}
