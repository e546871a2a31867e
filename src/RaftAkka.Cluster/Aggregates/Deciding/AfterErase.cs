using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The outcome of a message to an erased aggregate: it is parked or dropped without a decision, because
/// storing a decision would recreate the id. This outcome is used only within its round, which has confirmed
/// with the journal that the id is erased.
/// </summary>
internal abstract record AfterErase : Outcome
{
    /// <returns>Null if the handler must run.</returns>
    public static AfterErase? InPlaceOfRun(Work work, CommittedState state, AggregateType type, string id)
    {
        // The erase removed the id's reminders, and cleared the writer field of the messages that it had
        // sent. So if the id is this message's writer, it sent the message after the erase.
        if (!state.IsErased || work is not PendingMessage { Stored: var message }
            || message.Writer == type.PersistenceIdOf(id))
            return null;

        var erases = (int)Math.Min(state.Erases, int.MaxValue);
        var isRetried = message.Status?.ParkedAtErase >= erases;
        return type.MessagesAfterErase switch
        {
            _ when isRetried => null,
            ErasedIdMessages.Handle => null,
            ErasedIdMessages.Drop => new Dropped(),
            _ => new Parked(erases),
        };
    }

    /// <returns>
    /// Null if the steps must be stored as a decision. A recurring reminder needs a decision to repeat.
    /// </returns>
    public static AfterErase? InPlaceOf(List<Step> steps, Work work, CommittedState state) =>
        state.IsErased && steps is [] && work is PendingMessage { Stored.Interval: 0 } ? new Dropped() : null;

    public sealed record Dropped : AfterErase;

    public sealed record Parked(int Erases) : AfterErase;
}
