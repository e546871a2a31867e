using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.State;

/// <summary>
/// The ids of the commands whose events are stored. Each command id belongs to the last event of its write,
/// and is moved and deleted with that event. They have separate keys, so no reader of events sees them.
/// </summary>
/// <remarks>An <c>owner</c> is the <see cref="IdRecord.Number"/> of a persistence id.</remarks>
internal sealed class CommandIdTable(IStateWriter state, Counters counters)
{
    private const int KeyBytes = Keys.ShortBytes + JournalLimits.CommandIdBytesMax;

    public static bool Contains(IStateReader view, long owner, ReadOnlySpan<byte> commandId) =>
        view.Find(new Keys(stackalloc byte[KeyBytes]).Command(owner, commandId)) is not null;

    /// <summary>The range of one owner's keys, which have no values.</summary>
    public static (byte[] From, byte[] Before) RangeOf(long owner)
    {
        var keys = new Keys(stackalloc byte[KeyBytes]);
        return (keys.Command(owner, []).ToArray(), keys.Command(owner + 1, []).ToArray());
    }

    /// <summary>Reads the ids after an offset, with their events' offsets. The last page is empty.</summary>
    public static Page Read(IStateReader view, long after, long lastOffset, Packer items)
    {
        using var cursor = view.Scan(
            new Keys(stackalloc byte[Keys.ShortBytes]).CommandAt(Keys.After(after)),
            new Keys(stackalloc byte[Keys.ShortBytes]).CommandAt(Keys.After(long.MaxValue)));
        var reached = after;
        while (cursor.MoveNext() && Page.TryAdd(items, Keys.Position(cursor.Key), cursor.Value))
            reached = Keys.Position(cursor.Key);
        return new Page(reached, Head: lastOffset, lastOffset, DeletedTo: 0, items.WrittenMemory);
    }

    public bool Contains(long owner, ReadOnlySpan<byte> commandId) => Contains(state, owner, commandId);

    public void Add(long owner, ReadOnlySpan<byte> commandId, long offset)
    {
        var keys = new Keys(stackalloc byte[KeyBytes]);
        state.Put(keys.Command(owner, commandId), []);
        state.Put(keys.CommandAt(offset), commandId);
    }

    /// <summary>Call when an event gets another offset.</summary>
    public void Move(long from, long to)
    {
        if (IdAt(from) is not { } commandId) return;

        var keys = new Keys(stackalloc byte[Keys.ShortBytes]);
        state.Delete(keys.CommandAt(from));
        state.Put(keys.CommandAt(to), commandId);
    }

    /// <summary>Call when an event is deleted.</summary>
    /// <returns>The number of deleted keys.</returns>
    public int Delete(long owner, long offset)
    {
        if (IdAt(offset) is not { } commandId) return 0;

        var keys = new Keys(stackalloc byte[KeyBytes]);
        state.Delete(keys.Command(owner, commandId));
        state.Delete(keys.CommandAt(offset));
        return 2;
    }

    private byte[]? IdAt(long offset) => counters.MayHaveCommandIds
        ? state.Find(new Keys(stackalloc byte[Keys.ShortBytes]).CommandAt(offset))
        : null;
}
