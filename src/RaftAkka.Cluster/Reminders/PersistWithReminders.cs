using Akka.Persistence;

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
        var write = new PreparedWrite(actor, [.. events.Cast<object>()], reminders);
        write.Persist(stored => handler((TEvent)stored));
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
        var write = new PreparedWrite(actor, [.. events.Cast<object>()], reminders);
        write.PersistAsync(stored => handler((TEvent)stored));
    }
}
