using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Encodes each effect of one event when the handler asks for it. So the first effect beyond the limit of
/// bytes throws, before the handler has filled the heap with more.
/// </summary>
internal sealed class EventEffects(ProjectionPlan plan, PendingEvent handled)
{
    private const int EmitOverheadBytes = 8;
    private const int AddOverheadBytes = 24;

    private readonly List<ProjectionEffect> _effects = [];
    private List<byte[]>? _reminderEdits;
    private int _bytes;

    public void Emit(string id, object emitted)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        var adapter = plan.Adapters.Get(emitted.GetType());
        var payload = adapter.ToJournal(emitted);

        // A serializer would copy a huge text or array several times.
        if (LengthOf(payload) is var length and > JournalLimits.WriteBytesMax)
            throw new ArgumentException(
                $"The event for \"{MessageText.Line(id)}\" has a length of {length}; the limit is "
                + $"{JournalLimits.WriteBytesMax} bytes. Nothing was stored. Emit a smaller one.");

        // The servers give the event its number.
        using var value = new Packer();
        new EventEncoder(plan.Payloads, plan.Clock.GetUtcNow).Write(value, [new Persistent(
            payload, 1, id, adapter.Manifest(emitted), false, ActorRefs.NoSender, plan.Writer)]);
        Reserve(name.Length + value.Length + EmitOverheadBytes);
        _effects.Add(new EmitEvent(name, value.ToArray()));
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

    /// <returns>Null if the event has no effects.</returns>
    public HandledEvent? Finish()
    {
        if (_reminderEdits is null)
            return _effects.Count == 0 ? null : new HandledEvent(handled, _effects, _bytes, ReminderEdits: 0);

        using var edits = new Packer();
        foreach (var edit in _reminderEdits) edits.Raw(edit);
        var id = handled.ReadId();
        return new HandledEvent(
            handled, [.. _effects, new EditReminders(id, edits.ToArray())],
            _bytes + id.Length + EmitOverheadBytes, _reminderEdits.Count);
    }

    private static int LengthOf(object payload) => payload switch
    {
        Tagged tagged => LengthOf(tagged.Payload),
        string text => text.Length,
        byte[] bytes => bytes.Length,
        _ => 0,
    };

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
