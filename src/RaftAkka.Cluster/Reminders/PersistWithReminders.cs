using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Lets a persistent actor change reminders with its events: the journal stores both, or neither. Event
/// adapters, handlers and recoveries see the plain events. A change that is invalid or refused rejects the
/// write, so <c>OnPersistRejected</c> gets the exception that <see cref="RaftReminders.ApplyAsync"/> throws.
/// </summary>
public static class PersistWithReminders
{
    /// <summary>As the actor's <c>Persist</c>, with changes of reminders.</summary>
    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public static void Persist<TEvent>(
        this Eventsourced actor, TEvent @event, IEnumerable<ReminderChange> reminders,
        Action<TEvent> handler) =>
        actor.PersistAll([@event], reminders, handler);

    /// <summary>As the actor's <c>PersistAll</c>, with changes of reminders. It needs an event.</summary>
    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public static void PersistAll<TEvent>(
        this Eventsourced actor, IEnumerable<TEvent> events, IEnumerable<ReminderChange> reminders,
        Action<TEvent> handler)
    {
        ArgumentNullException.ThrowIfNull(actor);
        var all = Attach(actor, events, reminders);
        actor.PersistAll(all, Checked(actor, all, handler));
    }

    /// <summary>As the actor's <c>PersistAsync</c>, with changes of reminders.</summary>
    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public static void PersistAsync<TEvent>(
        this Eventsourced actor, TEvent @event, IEnumerable<ReminderChange> reminders,
        Action<TEvent> handler) =>
        actor.PersistAllAsync([@event], reminders, handler);

    /// <summary>
    /// As the actor's <c>PersistAllAsync</c>, with changes of reminders. It needs an event.
    /// </summary>
    /// <exception cref="InvalidOperationException">The reminders are in another journal.</exception>
    public static void PersistAllAsync<TEvent>(
        this Eventsourced actor, IEnumerable<TEvent> events, IEnumerable<ReminderChange> reminders,
        Action<TEvent> handler)
    {
        ArgumentNullException.ThrowIfNull(actor);
        var all = Attach(actor, events, reminders);
        actor.PersistAllAsync(all, Checked(actor, all, handler));
    }

    // Should a later Akka or another plugin store the events alone, the actor must not take that for success.
    private static Action<object> Checked<TEvent>(Eventsourced actor, object[] events, Action<TEvent> handler)
    {
        var attached = events.FirstOrDefault() as EventWithReminders;
        var id = actor.PersistenceId;
        return stored => handler(attached is { IsTaken: false }
            ? throw new InvalidOperationException(
                $"The journal has reported the events of \"{MessageText.Line(id)}\" as stored, but their "
                + "reminders did not reach RaftAkka's plugin, and are not stored. Use RaftJournal as the "
                + "journal's class, without a proxy, and a version of Akka that this package supports.")
            : (TEvent)stored);
    }

    private static object[] Attach<TEvent>(
        Eventsourced actor, IEnumerable<TEvent> events, IEnumerable<ReminderChange> reminders)
    {
        var all = events.Cast<object>().ToArray();
        using var changes = reminders.GetEnumerator();
        if (!changes.MoveNext()) return all;
        if (all.Length == 0)
            throw new ArgumentException(
                "There is no event to store the reminders with. Use ApplyAsync.", nameof(events));

        // Akka names a journal's actor after its section.
        var extension = RaftReminders.Get(((ActorRefWithCell)actor.Journal).Underlying.System);
        if (actor.Journal.Path.Name != extension.Settings.Journal)
            throw new InvalidOperationException(
                $"\"{actor.PersistenceId}\" uses the journal {actor.Journal.Path.Name}, but the reminders "
                + $"are in {extension.Settings.Journal}, so one write cannot hold both. Nothing was stored. "
                + $"Set the actor's JournalPluginId or {ReminderSettings.Section}.journal-plugin-id.");

        all[0] = new EventWithReminders(all[0], Encode(extension, changes), ReminderRefusedException.Of);
        return all;
    }

    // Takes now no more changes than fit. The journal encodes them after the actor's handler has ended, and
    // there a mistake rejects the write.
    private static Func<byte[]> Encode(RaftReminders extension, IEnumerator<ReminderChange> changes)
    {
        try
        {
            return extension.NewEdits().Take(FromCurrent()).Encode;
        }
        catch (Exception e)
        {
            return () => throw e;
        }

        IEnumerable<ReminderChange> FromCurrent()
        {
            yield return changes.Current;
            while (changes.MoveNext()) yield return changes.Current;
        }
    }
}
