using System.Diagnostics;
using System.Text;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>What a run of a handler would lead to, if the journal confirms the state that it got.</summary>
/// <param name="Outcome">What its callers would hear.</param>
/// <param name="After">The state for the next handler.</param>
internal record Proposal(Outcome Outcome, CommittedState After)
{
    /// <summary>Its <see cref="StoredDecision"/>; empty for a query, and after a failure.</summary>
    public byte[] Bytes { get; init; } = [];

    public IReadOnlyList<ReminderChange> Changes { get; init; } = [];
}

/// <summary>One whose events or messages have headers, so that it prevents a downgrade.</summary>
internal sealed record ProposalWithHeaders(Outcome Outcome, CommittedState After) : Proposal(Outcome, After);

/// <summary>
/// Turns the steps that a handler has returned into bytes. All that can be wrong with them throws here, where
/// it fails only this decision.
/// </summary>
internal readonly struct DecisionEncoder(
    string id, Aggregate aggregate, DateTimeOffset handlerTime, EngineServices services)
{
    private readonly string _persistenceId = services.Type.PersistenceIdOf(id);

    public Proposal Encode(Work work, List<Step> steps, CommittedState before, ActivityContext trace)
    {
        if (work.Kind == InputKind.Query)
            return new Proposal(OutcomeOf(work, steps, before), before);

        var (events, changes) = (new List<object>(1), new List<ReminderChange>());
        foreach (var step in steps)
        {
            if (step is StoreStep store) events.AddRange(store.Events);
            if (step is SendStep send) changes.Add(MessageOf(send, before.Revision + 1, changes.Count));
            if (step is ReminderStep reminder) changes.Add(ReminderOf(reminder));
        }

        foreach (var one in events) services.Instance.Values.RequireNoIgnoredValue(one);

        var (encoded, state) =
            services.Instance.Events.EncodeAndApply(aggregate, _persistenceId, before, events, work.Headers);
        var after = before with
        {
            Value = state,
            Revision = before.Revision + 1,
            Highest = before.Highest + events.Count,
        };
        var outcome = OutcomeOf(work, steps, after);
        var isTraced = changes.Count > 0 && trace.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);
        var edits = EncodeChanges(work, changes, out var passesHeadersOn);
        var decision =
            new StoredDecision(work.CauseWith(outcome), encoded, edits, isTraced ? Spans.Encode(trace) : []);
        var bytes = BytesOf(decision, events.Count);
        services.Warnings.CheckSize(
            "The decision for a", work.Name, bytes.Length, JournalLimits.WriteBytesMax);
        return passesHeadersOn || (events is not [] && !work.Headers.IsEmpty)
            ? new ProposalWithHeaders(outcome, after) { Bytes = bytes, Changes = changes }
            : new Proposal(outcome, after) { Bytes = bytes, Changes = changes };
    }

    private static byte[] BytesOf(StoredDecision decision, int events)
    {
        using var fields = new Packer();
        decision.WriteTo(fields);
        return fields.Length <= JournalLimits.WriteBytesMax && events <= JournalLimits.WriteEventsMax
            ? fields.ToArray()
            : throw new ArgumentException(
                $"The decision has {events} events, and {fields.Length} bytes with its messages and answer; "
                + $"the limits are {JournalLimits.WriteEventsMax} and 2 MiB. Split the command.");
    }

    private static Refused RefusalOf(RefuseStep step) =>
        Encoding.UTF8.GetByteCount(step.Code + step.Reason) is var bytes && bytes <= TypedBytes.BytesMax
            ? new Refused(step.Code, step.Reason)
            : throw new ArgumentException(
                $"The refusal has {bytes} bytes; the limit is {TypedBytes.BytesMax}. Shorten its reason.");

    private Outcome OutcomeOf(Work work, List<Step> steps, CommittedState after)
    {
        Outcome outcome = steps switch
        {
            [RefuseStep refusal] => RefusalOf(refusal),
            [.., AnswerStep answer] => AnswerOf(work, answer.From(after.Value, after.Highest)),
            _ => new Answered(TypedBytes.Null),
        };
        services.Storing.InitialState.RequireUnchanged();
        return outcome;
    }

    private Answered AnswerOf(Work work, object? answer)
    {
        if (answer is not null) services.Instance.Values.RequireNoIgnoredValue(answer);
        var typed = TypedBytes.Of(answer, services.Instance.Values);
        services.Warnings.CheckSize("The answer to a", work.Name, typed.Bytes.Length, TypedBytes.BytesMax);
        return new Answered(typed);
    }

    private byte[] EncodeChanges(Work work, List<ReminderChange> changes, out bool passesHeadersOn)
    {
        foreach (var change in changes)
        {
            change.HandlerTime = handlerTime;
            if (change.Message is { } message) services.Instance.Values.RequireNoIgnoredValue(message);
        }

        var edits = changes is [] ? [] : services.Instance.EncodeReminders(changes);
        passesHeadersOn = edits is not [] && !work.Headers.IsEmpty && TryAddHeaders(ref edits, work.Headers);
        if (edits.Length > JournalLimits.ReminderBytesMax / 2)
            services.Warnings.CheckSize(
                "A message or reminder of the decision for a", work.Name,
                ReminderEdit.ReadAll(edits).Max(edit => edit.Reminder.Message.Length),
                JournalLimits.ReminderBytesMax);
        return edits;
    }

    // Only aggregates pass headers on, and other recipients may run where nobody can read them.
    private bool TryAddHeaders(ref byte[] encoded, ReadOnlySpan<byte> headers)
    {
        var (edits, hasAdded) = (ReminderEdit.ReadAll(encoded), false);
        for (var at = 0; at < edits.Count; at++)
        {
            var reminder = edits[at].Reminder;
            if (!edits[at].Schedules
                || !services.Instance.Types.Values.Any(type => reminder.Queue == $"{type.Options.Region}/"))
                continue;

            var message = MessageHeaders.Join(headers, reminder.Message);
            if (message.Length > JournalLimits.ReminderBytesMax)
                throw new ArgumentException(
                    $"A message or reminder has {message.Length} bytes with its headers; the limit is "
                    + $"{JournalLimits.ReminderBytesMax}. Make it smaller.");
            edits[at] = edits[at] with { Reminder = reminder with { Message = message } };
            hasAdded = true;
        }

        if (hasAdded) encoded = ReminderEdit.Encode(edits);
        return hasAdded;
    }

    private ReminderChange MessageOf(SendStep send, long revision, int index) => ReminderChange.Schedule(
        send is SendToAggregateStep typed ? RecipientOf(typed) : RecipientOf((SendToRecipientStep)send),
        MessageKeys.OfAggregate(_persistenceId, revision, index), send.Message, TimeSpan.Zero);

    private Recipient RecipientOf(SendToRecipientStep send)
    {
        foreach (var type in services.Instance.Types.Values)
            if (type.Options.Region == send.Recipient.Name && send.Recipient.EntityId is { } target)
                return RecipientOf(new SendToAggregateStep(type.Class, target, send.Message));
        return send.Recipient;
    }

    private Recipient RecipientOf(SendToAggregateStep send)
    {
        var target = services.Instance.Types.GetValueOrDefault(send.Aggregate)
            ?? throw new InvalidOperationException(
                $"It sends a message to {send.Aggregate.Display()}, which this instance lacks. Call "
                + $"AddAggregate<{send.Aggregate.Display()}>.");
        target.RequireId(send.Id);
        target.RequireHandler(InputKind.Message, send.Message.GetType());
        return target.RecipientOf(send.Id);
    }

    private ReminderChange ReminderOf(ReminderStep step)
    {
        var change = step.For(services.Type.RecipientOf(id));
        return !MessageKeys.IsMessage(change.Key) ? change : throw new ArgumentException(
            $"A reminder's name begins with {MessageKeys.Prefix}, which is for messages. Choose another.");
    }
}
