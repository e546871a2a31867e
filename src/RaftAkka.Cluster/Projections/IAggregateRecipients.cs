using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Projections;

/// <summary>What a projection knows about the aggregates that its instance has added.</summary>
internal interface IAggregateRecipients
{
    static InvalidOperationException Lacks(Type aggregate) => new(
        $"It sends a message to {aggregate.Display()}, which this instance lacks. Call "
        + $"AddAggregate<{aggregate.Display()}>.");

    bool Includes(Recipient recipient);

    /// <summary>Runs the same checks as an aggregate's <c>Send</c>, and throws if one fails.</summary>
    /// <returns>
    /// The recipient, and the limit for that message type; null until the aggregates have started.
    /// </returns>
    (Recipient, Pace?)? RecipientOf(Type aggregate, string id, object message);
}
