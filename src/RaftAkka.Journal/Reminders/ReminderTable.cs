using System.Buffers.Binary;
using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.State;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Reminders;

/// <summary>A reminder in the state.</summary>
/// <param name="Reminder">The reminder, without the name of its writer.</param>
/// <param name="Serial">Its number in the queue.</param>
/// <param name="Writer">The number of the id whose write has scheduled it; 0 if there is none.</param>
internal sealed record ReminderRow(StoredReminder Reminder, long Serial, long Writer);

/// <summary>
/// Stores the reminders with their indexes: see <see cref="Keys"/>. No reminder stays in memory.
/// </summary>
internal sealed class ReminderTable(IStateWriter state, Counters counters, ReminderPolls polls)
{
    // The queues that the current command uses, each with its First.Time before the command.
    private readonly Dictionary<string, (ReminderQueue Queue, long Before)> _open =
        new(StringComparer.Ordinal);

    public Pauses Pauses { get; private set; } = Pauses.ReadFrom(state);

    public ErasedRecipients Erased { get; } = new(state);

    /// <summary>Whether an erase has removed the reminder, and has yet to delete its row.</summary>
    public static bool IsErased(IStateReader view, ReminderRow row) =>
        (HasErasedWriter(view, row) && !Survives(view, row)) || ErasedRecipients.Covers(view, row);

    public static bool HasErasedWriter(IStateReader view, ReminderRow row) =>
        row.Writer > 0 && view.Find(new Keys(stackalloc byte[Keys.ShortBytes]).Number(row.Writer)) is null;

    /// <summary>Whether the row of an erased writer is a message that still has to arrive.</summary>
    public static bool Survives(IStateReader view, ReminderRow row) =>
        MessageKeys.IsMessage(row.Reminder.Key) && view.Find(Keys.SurvivingMessages(row.Writer)) is not null;

    public static ReminderQueue? FindQueue(IStateReader view, string name) =>
        view.Find(QueueKey(name)) is { } stored ? ReminderQueue.Decode(name, stored) : null;

    /// <summary>The queues whose names have a prefix.</summary>
    public static List<ReminderQueue> FindQueues(IStateReader view, ReadOnlySpan<byte> prefix)
    {
        var queues = new List<ReminderQueue>();
        using var rows = view.Scan([(byte)'Q', .. prefix], [(byte)'Q', .. prefix, 0xFF]);
        while (rows.MoveNext()) queues.Add(FindQueue(view, Encoding.UTF8.GetString(rows.Key[1..]))!);
        return queues;
    }

    public static byte[] KeyOf(ReadOnlySpan<byte> name) => [(byte)'R', .. name];

    public static byte[] DueKey(string queue, (long Time, long Serial) place) =>
        [(byte)'D', .. Encoding.UTF8.GetBytes(queue), 0xFF, .. Bytes(place.Time), .. Bytes(place.Serial)];

    public static byte[] WriterKey(long writer, byte[] name) => [(byte)'W', .. Bytes(writer), .. name];

    public static ReminderRow? Find(IStateReader view, ReadOnlySpan<byte> name) =>
        view.Find(KeyOf(name)) is { } stored ? Decode(name, stored) : null;

    public static ReminderRow Decode(ReadOnlySpan<byte> name, ReadOnlySpan<byte> stored)
    {
        var fields = new Unpacker(stored);
        var (serial, writer) = (fields.Number(), fields.Number());
        var reminder = StoredReminder.OfName(name).WithBody(ref fields);
        if (fields.HasMore) reminder = reminder with { Trace = fields.Bytes().ToArray() };
        if (fields.HasMore) reminder = reminder with { Identity = StoredReminder.ReadIdentity(ref fields) };
        if (fields.HasMore) reminder = reminder with { Status = MessageStatus.Read(ref fields) };
        return new ReminderRow(reminder, serial, writer);
    }

    /// <summary>Finds or adds a queue, which <see cref="EndCommand"/> writes.</summary>
    public ReminderQueue Open(string name)
    {
        if (_open.TryGetValue(name, out var open)) return open.Queue;

        var stored = FindQueue(state, name);
        return (_open[name] = (stored ?? new ReminderQueue(name), stored?.First.Time ?? 0)).Queue;
    }

    /// <summary>Stores a reminder in place of the old one with its name.</summary>
    public void Put(ReminderRow? old, StoredReminder reminder, long writer)
    {
        var (queue, name) = (Open(reminder.Queue), reminder.Name());
        if (old is null) queue.Count++;
        else state.Delete(DueKey(queue.Name, (old.Reminder.Next, old.Serial)));
        if (old?.Writer != writer)
        {
            if (old is { Writer: > 0 }) state.Delete(WriterKey(old.Writer, name));
            if (writer > 0) state.Put(WriterKey(writer, name), []);
        }

        var place = (reminder.Next, ++queue.LastSerial);
        if (place.CompareTo(queue.First) < 0) queue.First = place;
        Write(queue, name, old, new ReminderRow(reminder, queue.LastSerial, writer));
        state.Put(DueKey(queue.Name, place), name);
    }

    /// <summary>
    /// Deletes the row of an erased writer, unless it <see cref="Survives"/>. A surviving row loses its
    /// writer and its error, but keeps its position, which a claim may refer to.
    /// </summary>
    /// <returns>The row that remains.</returns>
    public ReminderRow? DeleteOrDetach(ReminderRow old)
    {
        if (!Survives(state, old))
        {
            Delete(old);
            return null;
        }

        var (name, row) = (old.Reminder.Name(), new ReminderRow(old.Reminder.WithoutError(), old.Serial, 0));
        state.Delete(WriterKey(old.Writer, name));
        Write(Open(old.Reminder.Queue), name, old, row);
        return row;
    }

    /// <summary>Call it before a row is stored again: see <see cref="ErasedRecipients"/>.</summary>
    public bool TryDeleteErased(ReminderRow row)
    {
        var isErased = Erased.Covers(row);
        if (isErased) Delete(row);
        return isErased;
    }

    public void Delete(ReminderRow old)
    {
        var (queue, name) = (Open(old.Reminder.Queue), old.Reminder.Name());
        state.Delete(KeyOf(name));
        state.Delete(DueKey(queue.Name, (old.Reminder.Next, old.Serial)));
        if (old.Writer > 0) state.Delete(WriterKey(old.Writer, name));
        StatusIndex.Replace(state, queue, name, old.Reminder.Status, next: null);
        if (--queue.Count == 0) queue.First = ReminderQueue.Empty;
    }

    public void SetPauses(Pauses pauses)
    {
        (Pauses = pauses).WriteTo(state);
        polls.OnOpened(state);
    }

    /// <summary>Deletes what an erased id has scheduled, and detaches what survives.</summary>
    /// <param name="writer">The id's number.</param>
    /// <param name="from">The reminder name to start at. It is updated to the last name processed.</param>
    /// <returns>
    /// The number of keys; below <see cref="JournalLimits.DeleteKeysMax"/> if none is left.
    /// </returns>
    public int DeleteOf(long writer, ref byte[] from)
    {
        var keys = 0;
        using var index = state.Scan(WriterKey(writer, from), WriterKey(writer + 1, []));
        for (; keys < JournalLimits.DeleteKeysMax && index.MoveNext(); keys += 3)
            DeleteOrDetach(Find(state, from = index.Key[9..].ToArray())!);
        return keys;
    }

    public void EndCommand()
    {
        if (_open.Count == 0) return;

        counters.RaiseLevel(1);
        using var value = new Packer();
        foreach (var (queue, before) in _open.Values)
        {
            queue.CallClaimForLanes();
            state.Put(QueueKey(queue.Name), queue.WriteTo(value.Clear()).Written);
            if (queue.First.Time != before && !Pauses.Covers(queue.Name))
                polls.OnChanged(queue.Name, queue.First.Time);
        }

        _open.Clear();
    }

    private void Write(ReminderQueue queue, byte[] name, ReminderRow? old, ReminderRow row)
    {
        var reminder = row.Reminder;
        using var value = new Packer();
        reminder.WriteBody(value.Number(row.Serial).Number(row.Writer));
        if (reminder.Trace is not [] || reminder.NeedsLevelOfCatalog) value.Bytes(reminder.Trace);
        if (reminder.NeedsLevelOfCatalog) reminder.WriteIdentity(value);
        reminder.Status?.WriteTo(value);
        StatusIndex.Replace(state, queue, name, old?.Reminder.Status, reminder.Status);
        state.Put(KeyOf(name), value.Written);
    }

    private static byte[] QueueKey(string name) => [(byte)'Q', .. Encoding.UTF8.GetBytes(name)];

    private static byte[] Bytes(long number)
    {
        var bytes = new byte[8];
        BinaryPrimitives.WriteInt64BigEndian(bytes, number);
        return bytes;
    }
}
