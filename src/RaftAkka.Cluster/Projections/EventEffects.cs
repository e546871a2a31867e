using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Encodes each effect of one event when the handler asks for it. So the first effect beyond the limit of
/// bytes throws, before the handler has filled the heap with more. Later changes of an event are not stored.
/// </summary>
internal sealed class EventEffects(ProjectionPlan plan, PendingEvent handled)
{
    private const int AddOverheadBytes = 24;

    private readonly List<ProjectionEffect> _effects = [];
    private List<byte[]>? _reminderEdits;
    private int _bytes;

    public void Emit(string id, object emitted)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        var bytes = Encode(id, emitted);
        Reserve(SizeOf(name, bytes));
        _effects.Add(new EmitEvent(name, bytes));
    }

    public void Add(string key, decimal amount)
    {
        var name = Packer.Name(key, "key of a total", JournalLimits.IdBytesMax);
        Reserve(name.Length + AddOverheadBytes);
        _effects.Add(new AddToTotal(name, amount));
    }

    public void ChangeReminder(ReminderChange change)
    {
        var edit = plan.EncodeReminder(change);
        Reserve(edit.Length);
        _reminderEdits ??= [];
        _reminderEdits.Add(edit);
    }

    /// <summary>Call it once, when the handler has ended.</summary>
    /// <returns>Null if the event has no effects.</returns>
    public HandledEvent? Finish()
    {
        if (_reminderEdits is null)
            return _effects.Count == 0 ? null : new HandledEvent(handled, _effects, _bytes, ReminderEdits: 0);

        using var edits = new Packer();
        foreach (var edit in _reminderEdits) edits.Raw(edit);
        var id = handled.ReadId();
        var all = new EditReminders(id, edits.ToArray()) { Offset = handled.Offset };
        return new HandledEvent(handled, [.. _effects, all], _bytes + SizeOf(id, []), _reminderEdits.Count);
    }

    // In a command, an effect also has a byte for its kind, one for its number, and the two lengths.
    private static int SizeOf(byte[] name, byte[] value) => 2 + WithLength(name) + WithLength(value);

    private static int WithLength(byte[] field) => field.Length + 1 + (int.Log2(field.Length) / 7);

    private byte[] Encode(string id, object emitted)
    {
        var adapter = plan.Adapters.Get(emitted.GetType());
        var payload = adapter.ToJournal(emitted);
        if (HugePayloads.PlainLengthOf(payload, plan.Payloads) is { } length)
            throw new ArgumentException(
                $"The event for \"{MessageText.Line(id)}\" has a length of {length}; the limit is "
                + $"{JournalLimits.WriteBytesMax} bytes. Nothing was stored. Emit a smaller one.");

        // The servers give the event its number.
        var stored = PersistentEvents.Create(payload, 1, id, adapter.Manifest(emitted), plan.Writer);
        using var value = new Packer();
        new EventEncoder(plan.Payloads, plan.Clock.GetUtcNow).Write(value, [stored]);
        return value.ToArray();
    }

    private void Reserve(int bytes)
    {
        _bytes += bytes;
        if (_bytes > JournalLimits.WriteBytesMax)
            throw new ArgumentException(
                $"For one event, the handler's emitted events, totals and reminders have reached {_bytes} "
                + $"bytes; the limit is {JournalLimits.WriteBytesMax}. Nothing of it was stored. Make them "
                + "fewer or smaller.");
    }
}
