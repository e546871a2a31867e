using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Projections;

/// <summary>
/// Stores a projection's own items of the <see cref="EventFeed"/> until its offset has passed them: the
/// events that were deleted or erased before it read them, and the notices of erases. Each projection has its
/// own keys, so no other reader can get an erased event. There are no such items below feature level 7.
/// </summary>
internal sealed class ProjectionFeed(
    IStateWriter state, Counters counters, ProjectionTable table, Polls polls)
{
    private bool _wasAdopted = counters.HasCatalog;
    private long _now;

    public static EventFeed Open(
        IStateReader view, ReadOnlySpan<byte> name, ProjectionRecord record, long after, long last) =>
        new(view, record.Tag, Keys.KeptFor(name), Keys.NoticesFor(name), after, last);

    /// <summary>The record at an offset: an event of any tag, a kept event, or a notice.</summary>
    public static byte[]? Find(IStateReader view, ReadOnlySpan<byte> name, long offset) =>
        view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Offset(offset))
        ?? view.Find(Keys.At(Keys.KeptFor(name), offset))
        ?? view.Find(Keys.At(Keys.NoticesFor(name), offset));

    /// <summary>Whether a key belongs to a kept event or to a notice.</summary>
    public static bool Owns(ReadOnlySpan<byte> key) => key is [(byte)'P', (byte)'k' or (byte)'n', ..];

    /// <summary>The prefixes of a projection's kept events and of its notices.</summary>
    public static byte[][] PrefixesOf(ReadOnlySpan<byte> name) => [Keys.KeptFor(name), Keys.NoticesFor(name)];

    /// <summary>Call it before each command, with the command's time in ticks.</summary>
    public void BeginCommand(long now)
    {
        _now = now;
        if (_wasAdopted || !counters.HasCatalog) return;

        // An erase that began before the adoption of level 7 has no notice.
        _wasAdopted = true;
        foreach (var (name, _) in table.ToArray()) HiddenErases.HideUnfinished(state, name, before: null);
    }

    /// <summary>Gives every projection the notice of an erase, whatever its tag.</summary>
    public void AddNotice(ReadOnlySpan<byte> id, long offset)
    {
        if (!counters.HasCatalog || table.Count == 0) return;

        // The notice starts with a timestamp, like an event, so that the lag is measured from the erase.
        using Packer notice = new(), content = new();
        EventFields.Write(notice.Bytes(id), 0, tags: [], content.Number(0).Number(_now).Bytes([]).Written);
        foreach (var (name, record) in table.ToArray())
        {
            state.Put(Keys.At(Keys.NoticesFor(name), offset), notice.Written);
            polls.Wake(record.Source, record.Tag, offset);
        }
    }

    /// <summary>Whether any projection has yet to pass a notice.</summary>
    public bool HasNotices() => Array.Exists(table.ToArray(), pair =>
    {
        var after = pair.Value.LowestOffset(Slices.All);
        using var notices = EventFeed.Scan(state, Keys.NoticesFor(pair.Key), after, long.MaxValue);
        return notices.MoveNext();
    });

    /// <summary>
    /// Deletes the kept events and notices that the slices pass on their way to an offset, and the totals of
    /// the ids in those notices. Call it before the slices' effects are applied, because those contain only
    /// what followed the notice.
    /// </summary>
    public void Pass(ReadOnlySpan<byte> name, ProjectionRecord before, Slices slices, long offset)
    {
        var after = before.LowestOffset(slices);
        if (!counters.HasCatalog || offset <= after) return;

        foreach (var prefix in PrefixesOf(name))
        {
            using var items = EventFeed.Scan(state, prefix, after, offset);
            while (items.MoveNext())
            {
                var item = EventFields.OfRecord(items.Value, out var id);
                if (!slices.Contains(Slices.Of(id))) continue;

                byte[] total = [.. Keys.Totals(name), .. id];
                if (item.IsNotice && state.Find(total) is not null) state.Delete(total);
                state.Delete(items.Key);
            }
        }
    }

    /// <summary>
    /// Starts the feed of a new or reset projection. A new one gets only the surviving events. A reset one
    /// also gets its kept events and notices after its new offset, because it has yet to store their effects.
    /// </summary>
    /// <param name="name">The projection's name.</param>
    /// <param name="after">Its new offset.</param>
    /// <param name="before">Its record before the reset; null for a new projection.</param>
    public void Begin(ReadOnlySpan<byte> name, long after, ProjectionRecord? before)
    {
        if (!counters.HasCatalog) return;

        foreach (var prefix in PrefixesOf(name)) DeleteUpTo(prefix, after);
        HiddenErases.HideUnfinished(state, name, before);
    }

    /// <summary>The offsets of all projections' kept events and notices, after an offset.</summary>
    public IEnumerable<long> OffsetsAfter(long offset) =>
        ReadAllAfter(offset).Select(item => Keys.Position(item.Key)).Distinct().Order();

    /// <summary>
    /// Moves the items after an offset past a gap, together with the events among them. The mark of an erase
    /// moves with its notice, because it separates the erased events from those stored after the id was
    /// reused.
    /// </summary>
    public void Move(long after, Func<long, long> newOffsetOf)
    {
        foreach (var (key, record) in ReadAllAfter(after))
        {
            var (old, moved) = (Keys.Position(key), newOffsetOf(Keys.Position(key)));
            state.Delete(key);
            state.Put(Keys.At(key.AsSpan(..^sizeof(long)), moved), record);
            if (EventFields.OfRecord(record, out var id).IsNotice
                && EraseMarks.Find(state, id) is var mark && mark.Offset == old)
                EraseMarks.Put(state, id, mark with { Offset = moved });
        }
    }

    private List<(byte[] Key, byte[] Record)> ReadAllAfter(long offset)
    {
        var all = new List<(byte[] Key, byte[] Record)>();
        foreach (var prefix in table.ToArray().SelectMany(pair => PrefixesOf(pair.Key)))
        {
            using var items = EventFeed.Scan(state, prefix, offset, long.MaxValue);
            while (items.MoveNext()) all.Add((items.Key.ToArray(), items.Value.ToArray()));
        }

        return all;
    }

    // Skips an empty range, because each range deletion slows the storage engine's later reads.
    private void DeleteUpTo(byte[] prefix, long offset)
    {
        using (var first = EventFeed.Scan(state, prefix, after: 0, offset))
            if (!first.MoveNext()) return;
        state.DeleteRange(prefix, Keys.At(prefix, Keys.After(offset)));
    }
}
