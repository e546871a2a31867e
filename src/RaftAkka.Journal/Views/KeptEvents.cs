using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// The deleted events that views still read. They are stored under separate keys, so all other readers see
/// them as deleted.
/// </summary>
internal sealed class KeptEvents(IStateWriter state, HoldTable holds) : IEventKeeper
{
    // A record costs one key of the step's limit for each block of this size.
    private const int BytesPerKey = 1024;

    // Avoids scanning for unfinished erases when there are none: the storage engine skips deleted keys
    // slowly.
    private bool _mayHaveUnfinished = true;

    /// <summary>The index of an id's kept events after an offset.</summary>
    public static IStateCursor ScanOf(IStateReader view, ReadOnlySpan<byte> id, long after) =>
        ScanIndex(view, ViewKeys.HashOf(id), Keys.After(after), long.MaxValue);

    public static bool HasUnfinishedErase(IStateReader view)
    {
        using var first = view.Scan(ViewKeys.Unfinished, ViewKeys.EndOf(ViewKeys.Unfinished));
        return first.MoveNext();
    }

    public int Keep(ReadOnlySpan<byte> id, ReadOnlySpan<byte> index)
    {
        var fields = new Unpacker(index);
        var offset = fields.Number();
        if (!holds.Selects(id, fields.Rest)) return 0;

        var record = EventReads.RecordAt(offset, state);
        Put(offset, record);
        return 2 + (record.Length / BytesPerKey);
    }

    public void Put(long offset, ReadOnlySpan<byte> record)
    {
        EventFields.OfRecord(record, out var id);
        state.Put(Keys.At(ViewKeys.Kept, offset), record);
        state.Put(IndexKey(ViewKeys.HashOf(id), offset), []);
    }

    /// <summary>Lets <see cref="TryContinueErasing"/> delete an id's events before an offset.</summary>
    public void BeginErasing(ReadOnlySpan<byte> id, long offset)
    {
        var hash = ViewKeys.HashOf(id);
        using (var first = ScanIndex(state, hash, from: 0, offset))
            if (!first.MoveNext()) return;

        StoreProgress(hash, from: 0, offset);
        _mayHaveUnfinished = true;
    }

    /// <summary>Deletes some kept events of an erased id.</summary>
    /// <returns>False if there are none.</returns>
    public bool TryContinueErasing()
    {
        if (!_mayHaveUnfinished) return false;

        using var first = state.Scan(ViewKeys.Unfinished, ViewKeys.EndOf(ViewKeys.Unfinished));
        _mayHaveUnfinished = first.MoveNext();
        if (!_mayHaveUnfinished) return false;

        var hash = first.Key[ViewKeys.Unfinished.Length..];
        var progress = new Unpacker(first.Value);
        var (from, before) = (progress.Number(), progress.Number());
        using var index = ScanIndex(state, hash, from, before);
        for (var keys = 0; index.MoveNext(); keys += 2)
        {
            if (keys >= JournalLimits.DeleteKeysMax)
            {
                StoreProgress(hash, Keys.Position(index.Key), before);
                return true;
            }

            Delete(hash, Keys.Position(index.Key));
        }

        state.Delete(first.Key);
        return true;
    }

    public JournalReply Release(ReleaseEvents release)
    {
        using var kept =
            state.Scan(Keys.At(ViewKeys.Kept, Keys.After(release.After)), ViewKeys.EndOf(ViewKeys.Kept));
        for (var keys = 0; kept.MoveNext(); keys += 2 + (kept.Value.Length / BytesPerKey))
        {
            var offset = Keys.Position(kept.Key);
            if (keys >= JournalLimits.DeleteKeysMax) return new ReleaseContinues(offset - 1);

            var stored = EventFields.OfRecord(kept.Value, out var id);
            if (!holds.Selects(id, stored.Tags)) Delete(ViewKeys.HashOf(id), offset);
        }

        return Done.Instance;
    }

    private static byte[] IndexKey(ReadOnlySpan<byte> hash, long offset) =>
        Keys.At([.. ViewKeys.KeptIndex, .. hash], offset);

    private static IStateCursor ScanIndex(
        IStateReader view, ReadOnlySpan<byte> hash, long from, long before) =>
        view.Scan(IndexKey(hash, from), IndexKey(hash, before));

    // The storage engine skips deleted keys slowly, so the next step begins after them.
    private void StoreProgress(ReadOnlySpan<byte> hash, long from, long before)
    {
        using var value = new Packer();
        state.Put([.. ViewKeys.Unfinished, .. hash], value.Number(from).Number(before).Written);
    }

    private void Delete(ReadOnlySpan<byte> hash, long offset)
    {
        state.Delete(Keys.At(ViewKeys.Kept, offset));
        state.Delete(IndexKey(hash, offset));
    }
}
