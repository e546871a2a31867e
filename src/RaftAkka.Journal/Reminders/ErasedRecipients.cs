using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>Which rows of a recipient an erase has removed. Later rows have higher serials.</summary>
/// <param name="Reminders">The last serial of a removed reminder.</param>
/// <param name="Messages">The last serial of a dropped message; 0 if the erase drops none.</param>
/// <param name="From">The key of the reminder at which the deletion continues.</param>
internal sealed record ErasedRange(long Reminders, long Messages, byte[] From)
{
    public static ErasedRange Decode(ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        return new(fields.Number(), fields.Number(), fields.Rest.ToArray());
    }

    public bool Covers(ReminderRow row) =>
        row.Serial <= (MessageKeys.IsMessage(row.Reminder.Key) ? Messages : Reminders);
}

/// <summary>
/// The recipients that had more rows than one step of an erase can delete. The remaining rows count as
/// deleted from the first step on. No command may update such a row, because a new serial would make it count
/// as pending.
/// </summary>
internal sealed class ErasedRecipients(IStateWriter state)
{
    private readonly SortedDictionary<string, ErasedRange> _all = ReadAll(state);

    public string? First => _all.Keys.FirstOrDefault();

    private static ReadOnlySpan<byte> Prefix => "xr"u8;

    public static bool Covers(IStateReader view, ReminderRow row) =>
        view.Find(KeyOf(row.Reminder.Recipient)) is { } stored && ErasedRange.Decode(stored).Covers(row);

    public bool Covers(ReminderRow row) => Find(row.Reminder.Recipient)?.Covers(row) == true;

    public ErasedRange? Find(string recipient) => _all.GetValueOrDefault(recipient);

    public void Put(string recipient, ErasedRange range)
    {
        using var value = new Packer();
        value.Number(range.Reminders).Number(range.Messages).Raw(range.From);
        state.Put(KeyOf(recipient), value.Written);
        _all[recipient] = range;
    }

    public void Remove(string recipient)
    {
        if (_all.Remove(recipient)) state.Delete(KeyOf(recipient));
    }

    private static byte[] KeyOf(string recipient) => [.. Prefix, .. Encoding.UTF8.GetBytes(recipient)];

    private static SortedDictionary<string, ErasedRange> ReadAll(IStateReader state)
    {
        var all = new SortedDictionary<string, ErasedRange>(StringComparer.Ordinal);
        using var rows = state.Scan(Prefix, Keys.EndOf(Prefix));
        while (rows.MoveNext())
            all[Encoding.UTF8.GetString(rows.Key[Prefix.Length..])] = ErasedRange.Decode(rows.Value);
        return all;
    }
}
