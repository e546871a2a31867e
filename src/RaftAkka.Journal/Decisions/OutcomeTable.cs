using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The revisions of aggregates, and their keys with their outcomes. Times are in ticks.</summary>
internal sealed class OutcomeTable(IStateWriter state, Counters counters)
{
    // Larger than the number of outcomes that one write can add, so that deletion catches up.
    private const int ExpiredAtOnceMax = 2 * JournalLimits.DecisionsMax;

    public ExpiryClocks Clocks { get; private set; } = ExpiryClocks.Read(state);

    public static long ReadRevision(IStateReader view, long owner) => ReadHead(view, owner).Revision;

    public AggregateHead HeadOf(KnownId id) =>
        counters.MayHaveDecisions ? id.Head ??= ReadHead(state, id.Record.Number) : default;

    public void SetHead(KnownId id, AggregateHead head)
    {
        using var value = new Packer();
        state.Put(DecisionKeys.Revision(id.Record.Number), head.WriteTo(value).Written);
        id.Head = head;
    }

    /// <summary>
    /// Whether a key is unused. Deletes an expired record of it, whose cleanup would otherwise remove the
    /// key's next record.
    /// </summary>
    public bool TryFree(long owner, ReadOnlySpan<byte> name)
    {
        var key = DecisionKeys.Key(owner, name);
        if (KeyRecord.Find(state, key) is not { } record) return true;
        if (record.Counts(Clocks.NowFor(key))) return false;

        Delete(key, record);
        return true;
    }

    /// <summary>Stores a key that <see cref="TryFree"/> has found unused.</summary>
    public void Add(long owner, ReadOnlySpan<byte> name, KeyRecord record, ReadOnlySpan<byte> outcome)
    {
        var key = DecisionKeys.Key(owner, name);
        if (!record.Counts(Clocks.NowFor(key))) return;

        using var value = new Packer();
        state.Put(key, record.WriteTo(value).Written);
        if (record.Expiry <= Clocks.NowFor(key)) return;

        value.Clear().Number(record.IsPermanent ? 1 : 0).Raw(outcome);
        state.Put(DecisionKeys.Outcome(record.Expiry, key), value.Written);
    }

    /// <summary>Advances the expiry clocks, and deletes a batch of expired outcomes.</summary>
    public void Expire(long logTime)
    {
        if (Clocks.TimesAt(logTime) is not var (ofCallers, ofGenerated)) return;

        Clocks = new ExpiryClocks(
            logTime, Advance(DecisionKeys.CallersOutcomes, Clocks.OfCallers, ofCallers),
            Advance(DecisionKeys.GeneratedOutcomes, Clocks.OfGenerated, ofGenerated));
        Clocks.Write(state);
    }

    /// <summary>Deletes a batch of an erased id's keys and outcomes, and finally its revision.</summary>
    /// <returns>The number of deleted keys; below the budget only if none is left.</returns>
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

    public static AggregateHead ReadHead(IStateReader view, long owner) =>
        view.Find(DecisionKeys.Revision(owner)) is { } stored ? AggregateHead.Decode(stored) : default;

    private void Delete(ReadOnlySpan<byte> key, KeyRecord record)
    {
        state.Delete(DecisionKeys.Outcome(record.Expiry, key));
        state.Delete(key);
    }

    // The storage engine skips deleted keys slowly, so the scan begins after them.
    private ExpiryClock Advance(char kind, ExpiryClock clock, long now)
    {
        if (now == clock.Now && clock.UndeletedFrom is []) return clock;

        using var outcomes = state.Scan(clock.FirstOutcome(kind), DecisionKeys.FirstOutcomeAfter(kind, now));
        for (var count = 0; outcomes.MoveNext(); count++)
        {
            if (count == ExpiredAtOnceMax) return new ExpiryClock(now, outcomes.Key.ToArray());

            var isPermanent = outcomes.Value[0] == 1;
            if (!isPermanent) state.Delete(DecisionKeys.KeyOfOutcome(outcomes.Key));
            state.Delete(outcomes.Key);
        }

        return new ExpiryClock(now, UndeletedFrom: []);
    }
}
