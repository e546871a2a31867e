using System.Security.Cryptography;
using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Decisions;

/// <summary>
/// Keeps hashes of the idempotency keys of erased ids, so that no command runs a second time. They are stored
/// under the id number <see cref="Owner"/>, which no id has, and so expire like all other keys. A hash has no
/// fingerprint, and its outcome only says whether the command was refused.
/// </summary>
internal sealed class ErasedKeys(IStateWriter state, OutcomeTable outcomes)
{
    public const long Owner = 0;

    /// <summary>The first byte of a refusal's outcome. A hashed key keeps only this byte.</summary>
    public const byte RefusalMark = 1;

    public const int HashBytes = 16;

    private readonly List<UnhashedKeys> _unhashed = UnhashedKeys.ReadAll(state);

    /// <summary>The record that the state stores for a hash.</summary>
    public static KeyRecord RecordOf(long expiry) => new(expiry, IsPermanent: false, Fingerprint: []);

    /// <summary>Adds the keys that were used before an erase to the answer of a query.</summary>
    public static DecisionStatus AddTo(DecisionStatus status, ReadOutcomes query, IStateReader view)
    {
        if (status.Gaps.ErasedAt == 0 || query.Keys is []) return status;

        var (clocks, unhashed) = (ExpiryClocks.Read(view), UnhashedKeys.ReadAll(view));
        var keys = status.Keys.Zip(
            query.Keys, (used, key) => used ?? Find(view, query.Id.Span, key, clocks, unhashed));
        return status with { Keys = [.. keys] };
    }

    /// <summary>All hashes, including those of keys that an unfinished erase has not hashed yet.</summary>
    public static IEnumerable<KeyHash> ReadAll(IStateReader view)
    {
        var clocks = ExpiryClocks.Read(view);
        foreach (var (key, record, outcome) in Rows(view, RangeOf(Owner), clocks))
            yield return new(key[DecisionKeys.HeadBytes..], record.Expiry, outcome is [RefusalMark, ..]);

        foreach (var keys in UnhashedKeys.ReadAll(view))
            foreach (var row in RowsLeftOf(keys, view, clocks)) yield return HashOf(keys, row);
    }

    public void Add(KeyHash hash)
    {
        if (outcomes.TryFree(Owner, hash.Name))
            outcomes.Add(Owner, hash.Name, RecordOf(hash.Expiry), hash.IsRefused ? [RefusalMark] : []);
    }

    /// <summary>Whether a key was used before an erase of its id.</summary>
    /// <param name="name">The id.</param>
    /// <param name="id">Its record; null if it has none now.</param>
    /// <param name="key">The key.</param>
    public bool Contains(ReadOnlySpan<byte> name, KnownId? id, CommandKey key) =>
        (id?.ErasedAt ?? EraseMarks.OffsetOf(state, name)) > 0
        && Find(state, name, key, outcomes.Clocks, _unhashed) is not null;

    /// <summary>
    /// Call it in the step that removes an id. If the id has few keys, it hashes them all at once.
    /// </summary>
    public void Begin(ReadOnlySpan<byte> name, KnownId id)
    {
        var (owner, retention) = (id.Record.Number, outcomes.HeadOf(id).Retention);
        var until = outcomes.Clocks.OfCallers.Now + (retention ?? AggregateHead.DefaultRetention);
        Keep(HashSome(new UnhashedKeys(owner, HashOf(name), until, From: DecisionKeys.Key(owner))));
    }

    /// <summary>Hashes the next batch of an erased id's keys.</summary>
    /// <returns>Whether all keys are hashed, so that the erase may delete them and the events.</returns>
    public bool TryFinish(long owner)
    {
        if (_unhashed.Find(keys => keys.Owner == owner) is not { } keys) return true;

        _unhashed.Remove(keys);
        keys.Delete(state);
        return !Keep(HashSome(keys));
    }

    private static byte[] HashOf(ReadOnlySpan<byte> bytes) => SHA256.HashData(bytes)[..HashBytes];

    // A generated key keeps its first byte, which selects the clock of its expiry. The hash of a caller's key
    // is hexadecimal, so that it is a valid key in an export.
    private static byte[] NameOf(byte[] idHash, ReadOnlySpan<byte> key)
    {
        var hash = HashOf([.. idHash, .. key[DecisionKeys.HeadBytes..]]);
        return DecisionKeys.IsGenerated(key)
            ? [CommandKey.GeneratedMark, .. hash]
            : Encoding.ASCII.GetBytes(Convert.ToHexStringLower(hash));
    }

    private static UsedKey? Find(
        IStateReader view, ReadOnlySpan<byte> id, CommandKey wanted, ExpiryClocks clocks,
        List<UnhashedKeys> unhashed)
    {
        var (idHash, name) = (HashOf(id), wanted.Name());
        var hashed = DecisionKeys.Key(Owner, NameOf(idHash, DecisionKeys.Key(Owner, name)));
        var now = clocks.NowFor(hashed);
        if (KeyRecord.Find(view, hashed)?.FindOutcome(view, hashed, now) is { } kept) return UseOf(kept);

        foreach (var keys in unhashed.Where(keys => keys.IdHash.AsSpan().SequenceEqual(idHash)))
        {
            var key = DecisionKeys.Key(keys.Owner, name);
            var record = KeyRecord.Find(view, key)
                ?? (wanted.Expiry is null && CommandIdTable.Contains(view, keys.Owner, name)
                    ? KeyRecord.OfEntity
                    : null);
            if (record is not null && keys.ExpiryOf(record) > now)
                return UseOf(OutcomeOf(view, key, record, now));
        }

        return null;
    }

    private static UsedKey UseOf(byte[] outcome) =>
        outcome is [RefusalMark, ..] ? UsedKey.RefusedBeforeErase : UsedKey.DoneBeforeErase;

    // A refusal changes nothing, so its key is never permanent.
    private static byte[] OutcomeOf(IStateReader view, ReadOnlySpan<byte> key, KeyRecord record, long now) =>
        record.IsPermanent ? [] : record.FindOutcome(view, key, now) ?? [];

    private static KeyHash HashOf(UnhashedKeys keys, KeyRow row) =>
        new(NameOf(keys.IdHash, row.Key), keys.ExpiryOf(row.Record), row.Outcome is [RefusalMark, ..]);

    private static (byte[] From, byte[] Before) RangeOf(long owner) =>
        (DecisionKeys.Key(owner), DecisionKeys.Key(owner + 1));

    // Lists the aggregate's idempotency keys first, and then the command ids that an entity has left.
    private static IEnumerable<KeyRow> RowsLeftOf(UnhashedKeys keys, IStateReader view, ExpiryClocks clocks)
    {
        var ofEntity = CommandIdTable.RangeOf(keys.Owner);
        (byte[] From, byte[] Before)[] ranges = keys.From[0] == ofEntity.From[0]
            ? [(keys.From, ofEntity.Before)]
            : [(keys.From, RangeOf(keys.Owner).Before), ofEntity];
        return ranges.SelectMany(range => Rows(view, range, clocks));
    }

    private static IEnumerable<KeyRow> Rows(
        IStateReader view, (byte[] From, byte[] Before) range, ExpiryClocks clocks)
    {
        using var rows = view.Scan(range.From, range.Before);
        while (rows.MoveNext())
        {
            var key = rows.Key.ToArray();
            var record = rows.Value.IsEmpty ? KeyRecord.OfEntity : KeyRecord.Decode(rows.Value);
            yield return new(key, record, OutcomeOf(view, key, record, clocks.NowFor(key)));
        }
    }

    private bool Keep(UnhashedKeys? rest)
    {
        if (rest is null) return false;

        rest.Write(state);
        _unhashed.Add(rest);
        return true;
    }

    // Returns the progress if keys remain; null if all are hashed.
    private UnhashedKeys? HashSome(UnhashedKeys keys)
    {
        var count = 0;
        foreach (var row in RowsLeftOf(keys, state, outcomes.Clocks))
        {
            if (count >= JournalLimits.DeleteKeysMax) return keys with { From = row.Key };

            Add(HashOf(keys, row));
            count += 3 + (row.Outcome.Length / JournalLimits.BytesPerKey);
        }

        return null;
    }

    private sealed record KeyRow(byte[] Key, KeyRecord Record, byte[] Outcome);
}
