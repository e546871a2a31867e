using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// Tells views of erases, in order with the events. A notice has the offset that its erase has used up, and
/// the form of an event with sequence number 0. It contains the erased id, so a purge drops it.
/// </summary>
internal sealed class EraseNotices(IStateWriter state, HoldTable holds)
{
    public static bool IsNotice(ReadOnlySpan<byte> record) => EventFields.OfRecord(record, out _).IsNotice;

    public void Add(ReadOnlySpan<byte> id, long offset)
    {
        var isRead = false;
        foreach (var hold in holds.All) isRead |= hold.Selection.ReadsId(id);
        if (!isRead) return;

        using var record = new Packer();
        EventFields.Write(record.Bytes(id), sequenceNr: 0, tags: [], content: []);
        state.Put(Keys.At(ViewKeys.Notices, offset), record.Written);
        (ViewMarks.Read(state) with { LastErase = offset }).Write(state);
    }

    public void Drop(long through)
    {
        var end = Keys.At(ViewKeys.Notices, Keys.After(through));
        using var last = state.Scan(ViewKeys.Notices, end, descending: true);
        if (!last.MoveNext()) return;

        (ViewMarks.Read(state) with { DroppedThrough = Keys.Position(last.Key) }).Write(state);
        state.DeleteRange(ViewKeys.Notices, end);
    }
}
