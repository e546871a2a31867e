using System.Diagnostics;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>A message or a reminder, as the journal has listed it for one round.</summary>
internal sealed class PendingMessage : Work
{
    private readonly Lazy<object> _input;

    // Lazy, because planning may deserialize the message. A parked one could end the process that way.
    private readonly Lazy<MessagePlan> _plan;
    private readonly Lazy<ActivityContext>? _ownTrace;

    public PendingMessage(string id, StoredReminder stored, DueSender sender, EngineServices services)
        : base(InputKind.Message, Spans.Decode(stored.Trace), sender.Since)
    {
        Stored = stored;
        if (Traces.IsListening && !MessageKeys.IsMessage(stored.Key))
            _ownTrace = new(() =>
                Spans.BeginReminder(services.Type.Name, base.Trace, services.Scheduler.Now - sender.Since));
        var payloads = services.Instance.Events.Payloads;
        _input = new(() => StoredMessage.Read(stored.Message, services.Type.PersistenceIdOf(id), payloads));
        _plan = new(() => MessagePlan.Of(stored, sender, services, _input));
    }

    public StoredReminder Stored { get; }

    public MessageId Id => MessageId.Of(Stored);

    /// <summary>Null unless its type has a limit.</summary>
    public Pace? Pace => _plan.Value.Pace;

    /// <summary>Its <see cref="MessageStatus.OpenRuns"/> in this run; 0 if it needs no record.</summary>
    public int OpenRuns => _plan.Value.OpenRuns;

    /// <summary>
    /// Whether a recorded run of this message ended without an outcome, so that it must run alone.
    /// </summary>
    public bool IsSuspect => OpenRuns == MessageStatus.RunAlone;

    public bool SharesRound => !IsAsync && Pace is null && !IsSuspect;

    /// <summary>Whether its handler has begun in this round, and has not returned a decision.</summary>
    public bool IsUndecided { get; private set; }

    /// <summary>The number of failures before this run. It is set when the handler starts.</summary>
    public int Failures { get; private set; }

    public override ActivityContext Trace => _ownTrace?.Value ?? base.Trace;

    /// <summary>The key prefix, which is shared by messages that must stay in order.</summary>
    public string Sender => field ??= MessageKeys.PrefixOf(Stored.Key);

    public override string Name => _plan.Value.Name;

    /// <summary>Also true if its class is not known yet, and its handler could be asynchronous.</summary>
    public override bool IsAsync => _plan.Value.IsAsync;

    public override ReadOnlySpan<byte> Headers
    {
        get
        {
            MessageHeaders.Split(Stored.Message, out var headers);
            return headers;
        }
    }

    /// <summary>
    /// The due time, if a claim has confirmed that it has passed; otherwise null. A message can also run
    /// unclaimed, after an earlier one from its sender, and its due time may then still be in the future.
    /// </summary>
    public DateTimeOffset? PassedDue => Stored.Attempts > 0 || !MessageKeys.IsMessage(Stored.Key)
        ? new DateTimeOffset(Stored.Due, TimeSpan.Zero)
        : null;

    /// <returns>The number of its attempt.</returns>
    public int OnRun(MessageAttempts attempts)
    {
        IsUndecided = true;
        Failures = (Stored.Status?.Failures ?? 0) + (attempts.FindUnrecorded(Id) ?? 0);
        return Failures + 1;
    }

    public void OnDecided() => IsUndecided = false;

    public override object ReadInput() => _input.Value;

    public override DecisionCause CauseWith(Outcome outcome) =>
        new HandledMessage(new(Stored.Recipient, Stored.Key) { Token = Stored.Token, Due = Stored.Due });

    // Ignores the erase count, because a message can survive an erase of its recipient and must keep its key.
    public override string KeyFor(string persistenceId, long erases) =>
        Stored.Identity?.ToString("x32", null)
        ?? HashOf(persistenceId, fields => fields.Number(Stored.Token).Number(Stored.Due));
}
