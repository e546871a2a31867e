using Akka.Persistence.Query;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;

namespace Manual;

/// <summary>The projection with a reminder in docs/building/projections.md.</summary>
public sealed class Dunning : IProjectionHandler
{
    public Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
    {
        if (envelope.Event is InvoiceDue due)
            context.ChangeReminder(ReminderChange.Schedule(
                Recipient.Actor("dunning"), envelope.PersistenceId, due, TimeSpan.FromDays(14)));
        return Task.CompletedTask;
    }
}
