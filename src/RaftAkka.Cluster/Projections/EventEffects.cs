using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Cluster.ValueChecks;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Encodes each effect of one event as soon as the handler adds it. So the first effect beyond the size limit
/// throws, before the handler can fill the heap with more.
/// </summary>
internal sealed class EventEffects(ProjectionPlan plan, PendingEvent handled)
{
    private const int AddOverheadBytes = 24;

    // About the size of an event in a command's list of handled events.
    private const int ListedBytes = 4;

    private readonly List<ProjectionEffect> _effects = [];
    private List<byte[]>? _reminderEdits;
    private List<byte[]>? _messages;
    private MutableValues? _values;
    private int _bytes;

    private ReadOnlySpan<byte> Headers =>
        EventContent.Of(EventFields.OfRecord(handled.Record.Span, out _).Content).Headers;

    public void Emit(string id, object emitted)
    {
        var name = Packer.Name(id, "persistence id", JournalLimits.IdBytesMax);
        var bytes = Encode(id, emitted);
        Reserve(SizeOf(name, bytes));
        _effects.Add(new EmitEvent(name, bytes) { Offset = handled.Offset });
    }

    public void Add(string key, decimal amount)
    {
        var name = Packer.Name(key, "key of a total", JournalLimits.IdBytesMax);
        Reserve(name.Length + AddOverheadBytes);
        _effects.Add(new AddToTotal(name, amount));
    }

    public void Send(Type aggregate, string id, object message)
    {
        var aggregates = plan.Aggregates ?? throw IAggregateRecipients.Lacks(aggregate);
        var (recipient, pace) = aggregates.RecipientOf(aggregate, id, message)
            ?? throw new EventWaitsException("the aggregates of its instance have not started yet.");

        // The journal completes the key.
        var key = MessageKeys.Prefix + plan.Name;
        var change = ReminderChange.Schedule(recipient, key, message, TimeSpan.Zero);
        (_messages ??= []).Add(Encode(change, pace));
    }

    public void ChangeReminder(ReminderChange change)
    {
        // Wait instead of failing: ProjectionFailure.Skip would skip every event of a program written for
        // 0.8.0.
        if (change is { Action: ReminderAction.Schedule, Due: null, Delay.Ticks: 0, Interval: null }
            && IsForAggregate(change))
            throw new EventWaitsException(
                $"its handler schedules a reminder without a delay for the aggregate "
                + $"'{change.Recipient.Name}'. The next one with that key would replace it. Call "
                + "context.Send instead.");

        (_reminderEdits ??= []).Add(Encode(change));
    }

    /// <summary>Call it once, when the handler has ended.</summary>
    /// <exception cref="InvalidOperationException">
    /// A value has changed since the handler passed it.
    /// </exception>
    public HandledEvent Finish()
    {
        _values?.RequireUnchanged();
        if (_reminderEdits is not null)
            _effects.Add(new EditReminders(ReserveId(), Join(_reminderEdits)) { Offset = handled.Offset });
        if (_messages is not null)
        {
            var hash =
                BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(handled.Record.Span)) & long.MaxValue;
            _effects.Add(new SendMessages(ReserveId(), handled.Offset, hash, Join(_messages)));
        }

        var edits = (_reminderEdits?.Count ?? 0) + (_messages?.Count ?? 0);
        return new HandledEvent(handled, _effects, _bytes + ListedBytes, edits);
    }

    private static byte[] Join(List<byte[]> edits)
    {
        using var all = new Packer();
        foreach (var edit in edits) all.Raw(edit);
        return all.ToArray();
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

        // The sequence number 1 is a placeholder: the servers assign the real one.
        var stored = PersistentEvents.Create(payload, 1, id, adapter.Manifest(emitted), plan.Writer);
        using var value = new Packer();
        new EventEncoder(plan.Payloads, plan.Clock.GetUtcNow).Write(value, [stored], Headers);
        var bytes = value.ToArray();
        Watch(payload, bytes);
        return bytes;
    }

    // Only messages to aggregates get headers. Other recipients ignore them, and may run where they cannot be
    // read.
    private byte[] Encode(ReminderChange change, Pace? pace = null)
    {
        var bytes = plan.EncodeReminder(change);
        Watch(change.Message, bytes);
        if (change.Message is not null && IsForAggregate(change))
        {
            var edit = ReminderEdit.ReadAll(bytes)[0].WithHeaders(Headers);
            bytes = ReminderEdit.Encode([edit.InLane(pace)]);
        }

        Reserve(bytes.Length);
        return bytes;
    }

    private bool IsForAggregate(ReminderChange change) => plan.Aggregates?.Includes(change.Recipient) == true;

    private void Watch(object? value, byte[] encoded) =>
        (_values ??= new MutableValues(plan.Payloads)).Add(value, encoded);

    // The id does not count towards the event's size limit: the command has extra space for it.
    private byte[] ReserveId()
    {
        var id = handled.ReadId();
        _bytes += SizeOf(id, []);
        return id;
    }

    private void Reserve(int bytes)
    {
        _bytes += bytes;
        if (_bytes > JournalLimits.WriteBytesMax)
            throw new ArgumentException(
                $"For one event, the handler's emitted events, totals, messages and reminders have reached "
                + $"{_bytes} bytes; the limit is {JournalLimits.WriteBytesMax}. Nothing of it was stored. "
                + "Make them fewer or smaller.");
    }
}
