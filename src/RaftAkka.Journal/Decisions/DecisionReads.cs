using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>Answers <see cref="ReadOutcomes"/> from a view of the state.</summary>
internal static class DecisionReads
{
    public static DecisionStatus StatusOf(ReadOutcomes query, IStateReader view, Counters counters)
    {
        var (mark, id) = (EraseMarks.Find(view, query.Id.Span), IdRecord.Find(view, query.Id.Span));
        var status = StatusOf(query, view, id, counters.Gaps with { ErasedAt = mark.Offset });
        return ErasedKeys.AddTo(status, query, view) with
        {
            Revision = status.Revision > 0 ? status.Revision : mark.Revision,
            Numbering = query.WithNumbering && counters.HasCatalog
                ? Numbering.Read(view, id, mark, status.Gaps)
                : Numbering.Plain,
        };
    }

    private static DecisionStatus StatusOf(ReadOutcomes query, IStateReader view, IdRecord? found, Gaps gaps)
    {
        var clocks = ExpiryClocks.Read(view);
        var expired = clocks.OfGenerated.Now;
        if (found is not { } id)
            return new DecisionStatus(Revision: 0, Highest: 0, expired, new UsedKey?[query.Keys.Count], gaps);

        var (keys, bytes) = (new List<UsedKey?>(query.Keys.Count), 0);
        while (keys.Count < query.Keys.Count && bytes < Page.BytesMax)
        {
            keys.Add(Find(view, id.Number, query.Keys[keys.Count], clocks));
            bytes += keys[^1]?.Outcome?.Length ?? 0;
        }

        var (revision, highest) = (OutcomeTable.ReadRevision(view, id.Number), id.ReadHighest(view));
        return new DecisionStatus(revision, highest, expired, keys, gaps)
        {
            HasOnlySnapshots = highest == 0 && query.Keys.Count == 0 && HasSnapshot(view, id),
        };
    }

    private static bool HasSnapshot(IStateReader view, IdRecord id)
    {
        using var snapshots = id.ScanSnapshots(view, 0, long.MaxValue, descending: false);
        return snapshots.MoveNext();
    }

    private static UsedKey? Find(IStateReader view, long owner, CommandKey wanted, ExpiryClocks clocks)
    {
        var name = wanted.Name();
        var key = DecisionKeys.Key(owner, name);
        var expired = clocks.NowFor(key);
        if (KeyRecord.Find(view, key) is { } record && record.Counts(expired))
            return new UsedKey(record.Fingerprint, record.FindOutcome(view, key, expired));

        var isOfEntity = wanted.Expiry is null && CommandIdTable.Contains(view, owner, name);
        return isOfEntity ? new UsedKey(Fingerprint: null, Outcome: null) : null;
    }
}
