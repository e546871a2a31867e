using System.Diagnostics;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The tentative result of a handler run. It takes effect if the journal confirms that the handler's state
/// was current.
/// </summary>
/// <param name="Outcome">The outcome that its callers would get.</param>
/// <param name="After">The state for the next handler.</param>
internal record Proposal(Outcome Outcome, CommittedState After)
{
    /// <summary>Its <see cref="StoredDecision"/>; empty for a query, and after a failure.</summary>
    public byte[] Bytes { get; init; } = [];

    public IReadOnlyList<ReminderChange> Changes { get; init; } = [];

    /// <summary>Whether it puts messages into lanes, which needs feature level 7.</summary>
    public bool HasLanes { get; init; }

    /// <summary>The aggregate's recipient, if the handler erases it; otherwise null.</summary>
    public string? Erases { get; init; }
}

/// <summary>A proposal whose events or messages have headers. Storing it prevents a downgrade.</summary>
internal sealed record ProposalWithHeaders(Outcome Outcome, CommittedState After) : Proposal(Outcome, After)
{
    /// <summary>
    /// The headers, if the proposal only fits into a write that stores them once instead of in each event;
    /// otherwise null.
    /// </summary>
    public byte[]? Repeated { get; init; }
}

/// <summary>
/// Serializes the steps that a handler has returned. Any error in the steps throws here, so that it fails
/// only this decision and not the whole batch.
/// </summary>
internal readonly struct DecisionEncoder(
    string id, Aggregate aggregate, DateTimeOffset handlerTime, EngineServices services)
{
    // A decision above this size does not assign lanes to its messages, because the added lane names could
    // push it over the size limit.
    private const int LanesBytesMax = JournalLimits.WriteBytesMax / 2;

    private readonly string _persistenceId = services.Type.PersistenceIdOf(id);

    public Proposal Encode(Work work, List<Step> steps, CommittedState before, ActivityContext trace)
    {
        if (work.Kind == InputKind.Query)
            return new Proposal(OutcomeOf(work, (AnswerStep)steps[0], before), before);

        var origin = new DecisionOrigin(
            services.Type.RecipientOf(id), _persistenceId, before.Revision + 1, handlerTime,
            work.Headers.Length);
        var plan = new DecisionPlan(steps, origin, RecipientOf);
        var (events, changes) = (plan.Events, plan.Changes);
        var headers = plan.Headers is null ? work.Headers : plan.Headers;
        foreach (var one in events) services.Instance.Values.RequireNoIgnoredValue(one);

        var (encoded, state) =
            services.Instance.Events.EncodeAndApply(aggregate, _persistenceId, before, events, headers);
        var after = before with
        {
            Value = state,
            Revision = origin.Revision,
            Highest = events is [] ? before.Highest : before.NextNumber + events.Count - 1,
        };
        var outcome = OutcomeOf(work, (Step?)plan.Refusal ?? plan.Answer, after);
        var isTraced = changes.Count > 0 && trace.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);
        var edits = EncodeChanges(work, changes, headers, out var headerBytes);
        var inLanes = encoded.Length + edits.Length < LanesBytesMax ? WithLanes(edits, changes) : null;
        headerBytes += events.Count * EventContent.BytesAddedBy(headers);
        var decision = new StoredDecision(
            work.CauseWith(outcome), encoded, inLanes ?? edits, isTraced ? Spans.Encode(trace) : []);
        var (bytes, hasLanes) = (BytesOf(work, decision, headerBytes), inLanes is not null);
        if (headerBytes == 0)
            return new Proposal(outcome, after) { Bytes = bytes, Changes = changes, HasLanes = hasLanes };

        return new ProposalWithHeaders(outcome, after)
        {
            Bytes = bytes,
            Changes = changes,
            HasLanes = hasLanes,
            Repeated = bytes.Length > JournalLimits.WriteBytesMax ? headers.ToArray() : null,
        };
    }

    private byte[] BytesOf(Work work, StoredDecision decision, int headerBytes)
    {
        using var fields = new Packer();
        var size = decision.WriteTo(fields).Length - headerBytes;
        if (size > JournalLimits.WriteBytesMax)
            throw new ArgumentException(
                $"The decision has {size} bytes in its events, messages and answer; the limit is 2 MiB. "
                + "Split the command.");

        services.Warnings.CheckSize("The decision for a", work.Name, size, JournalLimits.WriteBytesMax);
        return fields.ToArray();
    }

    private Outcome OutcomeOf(Work work, Step? end, CommittedState after)
    {
        Outcome outcome = end switch
        {
            RefuseStep refusal => new Refused(refusal.Code, refusal.Reason),
            AnswerStep answer => AnswerOf(work, answer.From(after.Value, after.Highest)),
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

    private byte[] EncodeChanges(
        Work work, List<ReminderChange> changes, ReadOnlySpan<byte> headers, out int headerBytes)
    {
        foreach (var change in changes)
            if (change.Message is { } message) services.Instance.Values.RequireNoIgnoredValue(message);

        var plain = changes is [] ? [] : services.Instance.EncodeReminders(changes);
        var edits = plain is [] || headers.IsEmpty ? plain : AddHeaders(plain, headers);
        headerBytes = edits.Length - plain.Length;
        if (edits.Length > JournalLimits.ReminderBytesMax / 2)
            services.Warnings.CheckSize(
                "A message or reminder of the decision for a", work.Name,
                ReminderEdit.ReadAll(edits).Max(edit => edit.Reminder.Message.Length),
                JournalLimits.ReminderBytesMax);
        return edits;
    }

    // Puts throttled messages into their lanes now. Otherwise claims would have to move each of them, and
    // would delay other messages and writes.
    private byte[]? WithLanes(byte[] encoded, List<ReminderChange> changes)
    {
        if (changes is [] || services.Instance.HasLanes.IsEmpty) return null;

        var paces = changes.ConvertAll(PaceOf);
        if (paces.TrueForAll(pace => pace is null)) return null;

        return ReminderEdit.Encode(
            ReminderEdit.ReadAll(encoded).Zip(paces, (edit, pace) => edit.InLane(pace)));
    }

    private Pace? PaceOf(ReminderChange change) =>
        change.Message is { } message && MessageKeys.IsMessage(change.Key)
        && TypeOf(change.Target) is { } recipient && services.Instance.HasLanes.GetValueOrDefault(recipient)
            ? services.Instance.PaceOf(recipient, message.GetType())
            : null;

    private AggregateType? TypeOf(StoredReminder reminder) =>
        services.Instance.Types.Values.FirstOrDefault(type => reminder.Queue == $"{type.Options.Region}/");

    // Adds headers only to messages for aggregates. Other recipients do not propagate headers, and may run in
    // a process that cannot read them.
    private byte[] AddHeaders(byte[] encoded, ReadOnlySpan<byte> headers)
    {
        var edits = ReminderEdit.ReadAll(encoded);
        for (var at = 0; at < edits.Count; at++)
        {
            var reminder = edits[at].Reminder;
            if (!edits[at].Schedules || TypeOf(reminder) is null) continue;

            edits[at] = edits[at].WithHeaders(headers);
        }

        return ReminderEdit.Encode(edits);
    }

    private Recipient RecipientOf(SendStep send) =>
        send is SendToAggregateStep typed ? RecipientOf(typed) : RecipientOf((SendToRecipientStep)send);

    private Recipient RecipientOf(SendToRecipientStep send)
    {
        foreach (var type in services.Instance.Types.Values)
            if (type.Options.Region == send.Recipient.Name && send.Recipient.EntityId is { } target)
                return RecipientOf(new SendToAggregateStep(type.Class, target, send.Message));
        return send.Recipient;
    }

    private Recipient RecipientOf(SendToAggregateStep send) =>
        services.Instance.RecipientOf(send.Aggregate, send.Id, send.Message);
}
