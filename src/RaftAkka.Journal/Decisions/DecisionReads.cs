using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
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
        status = ErasedKeys.AddTo(status, query, view);
        return AfterErases(status, view, id, mark, hasNumbering: query.WithNumbering && counters.HasCatalog);
    }

    /// <summary>
    /// Reads what an aggregate's load needs first. It takes the highest sequence number from the page of
    /// events where possible, which saves a slow scan.
    /// </summary>
    /// <exception cref="InvalidDataException">An import is unfinished.</exception>
    public static HistoryStart StartOf(byte[] name, IStateReader view)
    {
        var (counters, mark) = (Counters.Read(view), EraseMarks.Find(view, name));
        var id = IdRecord.Find(view, name);
        using var items = new Packer();
        var query = new FindSnapshot(name, new(0, long.MaxValue), SnapshotExtras.LastOffsetAndEvents);
        var newest = SnapshotReads.Find(query, id, view, counters.LastOffset, items);

        // During an import, the answer has no events.
        if (newest.Events is not { } page) ImportLock.RequireOpen(view);
        else newest = newest with { Events = page with { Items = page.Items.ToArray() } };

        var head = id is { } found ? OutcomeTable.ReadHead(view, found.Number) : default;
        var highest = newest.Events?.Head ?? id?.ReadHighest(view) ?? 0;
        var gaps = counters.Gaps with { ErasedAt = mark.Offset };
        var status = new DecisionStatus(head.Revision, highest, ExpiredThrough: 0, Keys: [], gaps)
        {
            HasOnlySnapshots = highest == 0 && newest.Header is not null,
        };
        return new HistoryStart(
            AfterErases(status, view, id, mark, hasNumbering: counters.HasCatalog), newest,
            HasOnlyDecisions: head.DecidedThrough == highest);
    }

    private static DecisionStatus AfterErases(
        DecisionStatus status, IStateReader view, IdRecord? id, EraseMark mark, bool hasNumbering) =>
        status with
        {
            Revision = status.Revision > 0 ? status.Revision : mark.Revision,
            Numbering = hasNumbering ? Numbering.Read(view, id, mark, status.Gaps) : Numbering.Plain,
        };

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
