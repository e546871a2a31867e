using System.Text;
using RaftAkka.Persistence.Wire;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Storage;

/// <summary>Answers the queries for reminders. An answer is one reminder after the other.</summary>
internal static class ReminderReads
{
    /// <inheritdoc cref="CallKind.ListReminders"/>
    public static byte[] List(in JournalCall query, IStateReader view)
    {
        if (query.From == 0 && ImportCommands.IsUnfinishedIn(view)) throw ImportCommands.Refusal();

        var prefix = ReminderTable.KeyOf(query.Name);
        byte[] after = [.. ReminderTable.KeyOf(query.Data), 0];
        using var rows = view.Scan(
            query.Data.SequenceCompareTo(query.Name) >= 0 && !query.Data.IsEmpty ? after : prefix,
            [.. prefix, 0xFF, 0xFF]);
        using var items = new Packer();
        for (var count = 0L; count < query.To && items.Length < Page.BytesMax && rows.MoveNext();)
            if (TryAdd(items, ReminderTable.Decode(rows.Key[1..], rows.Value), view)) count++;
        return items.ToArray();
    }

    /// <inheritdoc cref="CallKind.ReadClaimed"/>
    public static byte[] Claimed(in JournalCall query, IStateReader view)
    {
        var queue = Encoding.UTF8.GetString(query.Name);
        var places = new Unpacker(query.Data);
        using var items = new Packer();
        for (var count = 0; places.HasMore && count < JournalLimits.ReminderEditsMax; count++)
            if (view.Find(ReminderTable.DueKey(queue, (places.Number(), places.Number()))) is { } name
                && items.Length < JournalLimits.WriteBytesMax / 2)
                TryAdd(items, ReminderTable.Find(view, name)!, view);
        return items.ToArray();
    }

    // The reminders of an id vanish with the first step of its erase.
    private static bool TryAdd(Packer items, ReminderRow row, IStateReader view)
    {
        var id =
            row.Writer == 0 ? null : view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Number(row.Writer));
        if (row.Writer > 0 && id is null) return false;

        (row.Reminder with { Writer = id is null ? null : Encoding.UTF8.GetString(id) }).WriteTo(items);
        return true;
    }
}
