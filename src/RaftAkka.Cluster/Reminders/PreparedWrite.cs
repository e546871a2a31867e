using Akka.Persistence;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>The events of one write, with the changes of reminders that are stored with them.</summary>
internal sealed class PreparedWrite
{
    private readonly Eventsourced _actor;
    private readonly object[] _events;
    private ReminderEdits? _edits;
    private Exception? _mistake;
    private EventWithReminders? _attached;
    private EventWithCommandId? _identified;

    /// <summary>Takes the changes at once, but no more than fit.</summary>
    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public PreparedWrite(Eventsourced actor, object[] events, IEnumerable<ReminderChange> reminders)
    {
        _actor = actor;
        _events = events;
        using var changes = reminders.GetEnumerator();
        if (!changes.MoveNext()) return;
        if (events is [])
            throw new ArgumentException(
                "There is no event to store the reminders with. Use ApplyAsync.", nameof(events));

        Edit(edits => edits.Take(FromCurrent(changes)));
    }

    /// <summary>The journal rejects the write if it has this id. Only RaftAkka's journal knows ids.</summary>
    public string? CommandId { get; init; }

    public int EventCount => _events.Length;

    /// <summary>Whether a reply of the journal is about this write, and not one before a restart.</summary>
    public bool Has(object payload) => Array.Exists(_events, one => ReferenceEquals(one, payload));

    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public void Acknowledge(Reminder reminder) => Edit(edits => edits.AcknowledgeFirst(reminder));

    public void Persist(Action<object> handler) => _actor.PersistAll(Attach(), Checked(handler));

    public void PersistAsync(Action<object> handler) => _actor.PersistAllAsync(Attach(), Checked(handler));

    private static IEnumerable<ReminderChange> FromCurrent(IEnumerator<ReminderChange> changes)
    {
        yield return changes.Current;
        while (changes.MoveNext()) yield return changes.Current;
    }

    // The journal encodes the edits after the actor's handler has ended. There a mistake rejects the write.
    private void Edit(Action<ReminderEdits> edit)
    {
        _edits ??= RemindersOfJournal().NewEdits();
        try
        {
            edit(_edits);
        }
        catch (Exception e)
        {
            _mistake ??= e;
        }
    }

    // Akka names a journal's actor after its section.
    private RaftReminders RemindersOfJournal()
    {
        var extension = RaftReminders.Get(ActorAccess.SystemOf(_actor.Journal));
        if (_actor.Journal.Path.Name == extension.Settings.Journal) return extension;

        throw new InvalidOperationException(
            $"\"{_actor.PersistenceId}\" uses the journal {_actor.Journal.Path.Name}, but the reminders "
            + $"are in {extension.Settings.Journal}, so one write cannot hold both. Nothing was stored. "
            + $"Set the actor's JournalPluginId or {ReminderSettings.Section}.journal-plugin-id.");
    }

    private object[] Attach()
    {
        if (_edits is null && CommandId is null) return _events;

        var first = _events[0];
        if (_edits is { } edits)
            first = _attached = new EventWithReminders(
                first, () => _mistake is null ? edits.Encode() : throw _mistake, ReminderRefusedException.Of);
        if (CommandId is not null) first = _identified = new EventWithCommandId(first, CommandId);
        return [first, .. _events.AsSpan(1)];
    }

    // Should a later Akka or another plugin store the events alone, the actor must not take that for success.
    private Action<object> Checked(Action<object> handler) => stored =>
    {
        var lost = _attached is { IsTaken: false } ? "reminders"
            : _identified is { IsTaken: false } ? "command ids"
            : null;
        if (lost is not null)
            throw new InvalidOperationException(
                $"The journal has reported the events of \"{MessageText.Line(_actor.PersistenceId)}\" as "
                + $"stored, but their {lost} did not reach RaftAkka's plugin, and are not stored. Use "
                + "RaftJournal as the journal's class, without a proxy, and a version of Akka that this "
                + "package supports.");

        handler(stored);
    };
}
