using System.Text;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Copying;

/// <summary>Reads a page of <see cref="KeyGroup"/>s, starting at an id's number and a key.</summary>
internal sealed record ExportKeys(long Owner, ReadOnlyMemory<byte> From) : JournalQuery<KeyPage>;

/// <summary>A page of <see cref="KeyGroup"/>s, and the next query. The last page is empty.</summary>
internal sealed record KeyPage(ExportKeys Next, ReadOnlyMemory<byte> Groups);

/// <summary>Stores the groups that <see cref="ExportKeys"/> has read.</summary>
internal record ImportKeys(ReadOnlyMemory<byte> Groups) : JournalCommand;

/// <summary>The form of <c>ImportKeys</c> at feature level 7, which may have hashes of erased keys.</summary>
internal sealed record ImportKeysWithHashes(ReadOnlyMemory<byte> Groups) : ImportKeys(Groups);

/// <summary>
/// Exports and imports the revisions and idempotency keys of aggregates. Generated keys are left out, because
/// their calls ended when the application stopped.
/// </summary>
internal sealed class KeyCopies(IStateWriter state, Counters counters, IdTable ids, OutcomeTable outcomes)
{
    // These two limits must never change: a journal copy compares whole groups, including groups in a file
    // that an earlier release exported.
    private const int GroupKeysMax = 500;
    private const int GroupOutcomeBytes = 64 * 1024;

    /// <summary>Answers the query. The page refers to the buffer <paramref name="items"/>.</summary>
    public static KeyPage Read(ExportKeys query, IStateReader view, Packer items)
    {
        var (next, expired) = (query, ExpiryClocks.Read(view).OfCallers.Now);
        if (query.Owner == ErasedKeys.Owner)
        {
            if (UnhashedKeys.ReadAll(view) is not [])
                throw new InvalidDataException(
                    "an erase is unfinished, so a copy would lack some of its keys. If it was interrupted, "
                    + "finish it with 'raftakka-journal purge'");

            var hashes = KeyGroup.OfHashes([]);
            next = Fill(hashes, query, view, expired);
            if (hashes.Keys is not []) return new KeyPage(next, hashes.WriteTo(items).WrittenMemory);
        }

        using var revisions = view.Scan(
            DecisionKeys.Revision(query.Owner), DecisionKeys.Revision(long.MaxValue));
        while (items.Length < Page.BytesMax && revisions.MoveNext())
        {
            var owner = Keys.Owner(revisions.Key);
            if (view.Find(new Keys(new byte[Keys.ShortBytes]).Number(owner)) is not { } id) continue;

            var group = new KeyGroup(id, AggregateHead.Decode(revisions.Value).Revision, []);
            next = Fill(group, owner == query.Owner ? query : new(owner, default), view, expired);
            group.WriteTo(items);
            if (next.Owner == owner) break;
        }

        return new KeyPage(next, items.WrittenMemory);
    }

    public Done Import(ImportKeys import)
    {
        var now = outcomes.Clocks.OfCallers.Now;
        foreach (var group in KeyGroup.ReadAll(import.Groups.Span, mayHaveHashes: true))
        {
            var owner = group.HasHashes ? ErasedKeys.Owner : AddAggregate(group);
            foreach (var (text, record, outcome) in group.Keys)
                if (Encoding.UTF8.GetBytes(text) is var name && outcomes.TryFree(owner, name))
                    outcomes.Add(owner, name, record with { Expiry = now + record.Expiry }, outcome);
        }

        return Done.Instance;
    }

    private long AddAggregate(KeyGroup group)
    {
        var id = ids.FindOrAdd(group.Id);
        outcomes.SetHead(id, new(group.Revision));
        UndeleteSkipped(group.Id, id);
        return id.Record.Number;
    }

    // The import has treated the numbers below an id's first event as deleted. But an aggregate's numbers
    // start after its erased events, or after a gap, so undo that.
    private void UndeleteSkipped(byte[] name, KnownId id)
    {
        var before = id.Record.DeletedTo;
        if (before == 0 || !counters.HasCatalog) return;

        if (before == EraseMarks.Find(state, name).SequenceNr
            || counters.Gaps.All.Any(gap => gap.Resumed == before))
            (id.Record = id.Record with { DeletedTo = 0 }).Write(state, name);
    }

    private static ExportKeys Fill(KeyGroup group, ExportKeys start, IStateReader view, long expired)
    {
        using var keys = view.Scan(
            DecisionKeys.Key(start.Owner, start.From.Span),
            DecisionKeys.Key(start.Owner, [CommandKey.GeneratedMark]));
        for (var bytes = 0; keys.MoveNext();)
        {
            var record = KeyRecord.Decode(keys.Value);
            if (!record.Counts(expired)) continue;

            var name = keys.Key[DecisionKeys.HeadBytes..];
            if (group.Keys.Count == GroupKeysMax || bytes >= GroupOutcomeBytes)
                return start with { From = name.ToArray() };

            var outcome = record.FindOutcome(view, keys.Key, expired);
            group.Keys.Add(new CopiedKey(
                Encoding.UTF8.GetString(name), record with { Expiry = Math.Max(record.Expiry - expired, 0) },
                outcome ?? []));
            bytes += outcome?.Length ?? 0;
        }

        return new ExportKeys(start.Owner + 1, From: default);
    }
}
