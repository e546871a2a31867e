using System.Runtime.CompilerServices;
using Akka.Actor;
using RaftAkka.Cluster.Reminders;

namespace RaftAkka.Cluster.Entities;

/// <summary>When an entity handles its reminders. A failure restarts it, so this outlives that.</summary>
internal sealed class ReminderPace
{
    private static readonly ConditionalWeakTable<IActorRef, ReminderPace> ByEntity = [];

    private readonly RaftReminders _reminders;

    private ReminderPace(RaftReminders reminders)
    {
        _reminders = reminders;
        Clock = () => reminders.Store.HasTestClock ? TimeSpan.Zero : reminders.Store.Clock.GetElapsedTime(0);
        Turns = new ReminderTurns(Now);
        Backoff = new ReminderBackoff(Now, reminders.Settings.MinBackoff);
    }

    /// <summary>
    /// Handlers take no time under the test kit's clock. So a test's command comes after all reminders that
    /// the test has made due, however slow its machine is. Only our own tests replace this.
    /// </summary>
    public Func<TimeSpan> Clock { private get; set; }

    public ReminderTurns Turns { get; }

    public ReminderBackoff Backoff { get; }

    public static ReminderPace Of(IActorContext entity) =>
        ByEntity.GetValue(entity.Self, _ => new ReminderPace(RaftReminders.Get(entity.System)));

    /// <summary>
    /// A passivation overtakes waiting reminders as a command does. The entity's successor gets them now,
    /// because their next attempt may be minutes away.
    /// </summary>
    public static void OnStopped(IActorRef entity)
    {
        if (!ByEntity.Remove(entity, out var pace)) return;

        foreach (var reminder in pace.Turns.Unhandled().Where(one => !pace.Backoff.HasFailed(one)))
            pace._reminders.Recipients.SendAgain(reminder);
    }

    public TimeSpan Now() => Clock();
}
