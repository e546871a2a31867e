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
    private readonly EventWithReminders? _attached;

    /// <summary>Serializes the changes immediately, and stops at the limits of a write.</summary>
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

        var edits = Encode(RemindersOfJournal(), FromCurrent(changes));
        _attached = new EventWithReminders(events[0], edits, ReminderRefusedException.Of);
        _events = [_attached, .. events.AsSpan(1)];
    }

    public void Persist(Action<object> handler) => _actor.PersistAll(_events, Checked(handler));

    public void PersistAsync(Action<object> handler) => _actor.PersistAllAsync(_events, Checked(handler));

    private static IEnumerable<ReminderChange> FromCurrent(IEnumerator<ReminderChange> changes)
    {
        yield return changes.Current;
        while (changes.MoveNext()) yield return changes.Current;
    }

    // A mistake must reject the write, and not restart the actor. So the exception is deferred until the
    // journal reads the edits.
    private static Func<byte[]> Encode(RaftReminders reminders, IEnumerable<ReminderChange> changes)
    {
        try
        {
            var edits = reminders.Encode(changes);
            return () => edits;
        }
        catch (Exception e)
        {
            return () => throw e;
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

    // If a later Akka version or another plugin stores the events without their reminders, the actor must not
    // treat that as success.
    private Action<object> Checked(Action<object> handler) => stored =>
    {
        if (_attached is { IsTaken: false })
            throw new InvalidOperationException(
                $"The journal has reported the events of \"{MessageText.Line(_actor.PersistenceId)}\" as "
                + "stored, but their reminders did not reach RaftAkka's plugin, and are not stored. Use "
                + "RaftJournal as the journal's class, without a proxy, and a version of Akka that this "
                + "package supports.");

        handler(stored);
    };
}
