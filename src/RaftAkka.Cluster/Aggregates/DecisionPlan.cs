using System.Text;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates;

/// <summary>Where and when a handler has decided.</summary>
/// <param name="Self">The recipient name of the handler's aggregate.</param>
/// <param name="PersistenceId">The aggregate's persistence id.</param>
/// <param name="Revision">The number that the decision would have.</param>
/// <param name="Now">The current time as the handler saw it.</param>
/// <param name="HeaderBytes">The stored size of its input's headers.</param>
internal readonly record struct DecisionOrigin(
    Recipient Self, string PersistenceId, long Revision, DateTimeOffset Now, int HeaderBytes);

/// <summary>
/// Interprets the steps that a handler has returned. It runs every check that needs no serializer, both in
/// production and in <see cref="AggregateTest{TState}"/>.
/// </summary>
internal sealed class DecisionPlan
{
    /// <summary>
    /// An answer of this size fits Akka.Remote's frame together with its id, key and addresses.
    /// </summary>
    public const int AnswerBytesMax = 120_000;

    /// <param name="steps">What the handler has returned.</param>
    /// <param name="origin">Its aggregate.</param>
    /// <param name="recipientOf">
    /// Finds a message's recipient, and throws if it cannot receive the message.
    /// </param>
    /// <exception cref="ArgumentException">The decision cannot be stored.</exception>
    public DecisionPlan(List<Step> steps, DecisionOrigin origin, Func<SendStep, Recipient> recipientOf)
    {
        foreach (var step in steps)
        {
            switch (step)
            {
                case StoreStep store:
                    Events.AddRange(store.Events);
                    break;
                case SendStep send:
                    var key = MessageKeys.OfAggregate(origin.PersistenceId, origin.Revision, Changes.Count);
                    Changes.Add(ReminderChange.Schedule(recipientOf(send), key, send.Message, TimeSpan.Zero));
                    break;
                case ReminderStep reminder:
                    Changes.Add(RequireOwnName(reminder.For(origin.Self)));
                    break;
                case HeadersStep set:
                    Headers = HeaderCodec.Encode(set.Headers);
                    break;
                case AnswerStep answer:
                    Answer = answer;
                    break;
                case RefuseStep refusal:
                    Refusal = RequireShort(refusal);
                    break;
            }
        }

        RequireCounts();
        RequireFewCopies(Headers?.Length ?? origin.HeaderBytes, Events.Count + Changes.Count);
        foreach (var change in Changes)
        {
            ReminderEdits.RequireValid(change, origin.Now);
            change.HandlerTime = origin.Now;
        }
    }

    public List<object> Events { get; } = new(1);

    /// <summary>Its messages and its changes of reminders, in their order.</summary>
    public List<ReminderChange> Changes { get; } = [];

    /// <summary>
    /// The headers as encoded by <see cref="HeaderCodec"/>; null if the decision keeps its input's headers.
    /// </summary>
    public byte[]? Headers { get; }

    public AnswerStep? Answer { get; }

    public RefuseStep? Refusal { get; }

    private static ReminderChange RequireOwnName(ReminderChange change) =>
        !MessageKeys.IsMessage(change.Key) ? change : throw new ArgumentException(
            $"A reminder's name begins with {MessageKeys.Prefix}, which is for messages. Choose another.");

    private static RefuseStep RequireShort(RefuseStep step) =>
        Encoding.UTF8.GetByteCount(step.Code + step.Reason) is var bytes && bytes <= AnswerBytesMax
            ? step
            : throw new ArgumentException(
                $"The refusal has {bytes} bytes; the limit is {AnswerBytesMax}. Shorten its reason.");

    // A write carries the headers only once, but each server copies them to every event and message in a
    // single step, so the total size is limited.
    private static void RequireFewCopies(int headerBytes, long copies)
    {
        if (copies * headerBytes > JournalLimits.HeaderCopiesBytesMax)
            throw new ArgumentException(
                $"The decision copies headers of {headerBytes} bytes to {copies} events and messages; the "
                + "limit of all copies is 32 MiB. Split the decision, or shorten them with WithHeaders.");
    }

    private void RequireCounts()
    {
        if (Events.Count > JournalLimits.WriteEventsMax)
            throw new ArgumentException(
                $"The decision has {Events.Count} events; the limit is {JournalLimits.WriteEventsMax}. "
                + "Split the command.");
        if (Changes.Count > JournalLimits.ReminderEditsMax)
            throw new ArgumentException(
                $"The decision has {Changes.Count} messages and changes of reminders; the limit is "
                + $"{JournalLimits.ReminderEditsMax}. Send a part of them, and send this aggregate a message "
                + "whose handler sends the next part.");
    }
}
