using System.Collections.Concurrent;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The services that all aggregates of one instance share. Each simulated instance has its own.
/// </summary>
internal sealed record InstanceServices(
    string SystemName, JournalClient Journal, InputValues Values, EventCodec Events, WorkScheduler Scheduler,
    ILoggingAdapter Log)
{
    public RequestBudget Waiting { get; } = new(RequestBudget.WaitingMax);

    public RequestBudget Followers { get; } = new(RequestBudget.FollowersMax);

    public SoloGate Solos { get; } = new(Scheduler);

    /// <summary>
    /// Drives the periodic ticks of shards, copies and loads. Each load belongs to a busy id.
    /// </summary>
    public TickTimer Ticks { get; } = new(Scheduler.Clock);

    /// <summary>Null if the instance does not run on real threads.</summary>
    public FloodControl? Floods { get; init; }

    public LoadLimiter Loads { get; init; } = new(Scheduler, loadsMax: 32, isShortOfMemory: () => false);

    public required IReadOnlyDictionary<Type, AggregateType> Types { get; init; }

    /// <summary>
    /// Identifies the application's code. The default covers neither the entry assembly nor event adapters.
    /// </summary>
    public ApplicationCode Code { get => field ??= new(Events.Payloads, Config.Empty, entry: null); init; }

    /// <summary>The time of handlers and reminders, which the test kit can set.</summary>
    public required Func<DateTimeOffset> Now { get; init; }

    /// <summary>Whether the test kit sets <c>Now</c>. Messages then have neither limits nor jitter.</summary>
    public Func<bool> HasTestClock { get; init; } = static () => false;

    /// <summary>Provides the back-off of failed messages.</summary>
    public ReminderSettings Reminders { get => field ??= ReminderSettings.Read(Config.Empty); init; }

    public required Func<IEnumerable<ReminderChange>, byte[]> EncodeReminders { get; init; }

    public required Func<bool> IsStopping { get; init; }

    /// <summary>Null if the application gives its commands no headers.</summary>
    public HeaderSource? Headers { get; init; }

    /// <summary>
    /// Whether the journal supports lanes, for each class that this instance delivers to. It becomes true
    /// once the journal accepts a report on the class's messages, because reports and lanes both need feature
    /// level 7.
    /// </summary>
    public ConcurrentDictionary<AggregateType, bool> HasLanes { get; } = new();

    /// <summary>The recipient class's limit for the message type; null if there is none.</summary>
    public Pace? PaceOf(AggregateType recipient, Type message) =>
        recipient.Options.Paces.GetValueOrDefault(message) is { } pace && !HasTestClock()
            ? pace with { RecipientTimeout = 2 * recipient.Options.HandlerTimeout.Ticks }
            : null;

    /// <summary>
    /// Returns a message's recipient, and throws if the recipient cannot handle the message.
    /// </summary>
    public Recipient RecipientOf(Type aggregate, string id, object message)
    {
        var target = Types.GetValueOrDefault(aggregate) ?? throw IAggregateRecipients.Lacks(aggregate);
        target.RequireId(id);
        target.RequireHandler(InputKind.Message, message.GetType());
        return target.RecipientOf(id);
    }
}

/// <summary>What the aggregates of one class share at one instance.</summary>
internal sealed class EngineServices
{
    public EngineServices(AggregateType type, InstanceServices instance)
    {
        (Type, Instance) = (type, instance);
        Warnings = new Warnings(instance.Log, Scheduler);
        Metrics = new AggregateMetrics(instance.SystemName, type.Name);
        FailingMessages = new FailingMessages(Journal);
        Reports = new MessageReports(type, instance, Attempts);
        var code = instance.Code.IdOf(type, instance.Log);
        Storing = new(type, code, Journal, instance.Events, Scheduler, Warnings);
        Snapshots = new SnapshotWriter(Storing, () => instance.Loads.IsShortOfMemory);
        Loader = new StateLoader(Storing);
    }

    public AggregateType Type { get; }

    public InstanceServices Instance { get; }

    public Warnings Warnings { get; }

    public AggregateMetrics Metrics { get; }

    public FailingMessages FailingMessages { get; }

    public MessageAttempts Attempts { get; } = new();

    public MessageReports Reports { get; }

    public NoticeBacklog Backlog { get; } = new();

    public StoringServices Storing { get; }

    public StateLoader Loader { get; }

    public SnapshotWriter Snapshots { get; }

    public JournalClient Journal => Instance.Journal;

    public WorkScheduler Scheduler => Instance.Scheduler;

    /// <summary>Logs a failed load or other read, which a retry would otherwise hide.</summary>
    public void WarnOfFailedRead(string id, Exception failure)
    {
        // An unusable history is already logged by the loader, and an abandoned round by the loop. A load
        // interrupted by an erase is not a fault, and its retry succeeds.
        if (failure is UnusableHistoryException or OperationCanceledException or LoadOvertakenException
            || Instance.IsStopping())
            return;

        Warnings.Add(
            LogId.AggregateReadFailed,
            $"A read of the {Type.Describe(id)} has failed with {failure.GetType().Name}: "
            + $"{Outcome.ReasonOf(failure)} Its messages stay pending, and its callers retry or get the "
            + "error.");
    }

    public Failed RefuseAsOverload(string reason)
    {
        Warnings.Add(LogId.AggregatesOverloaded, $"A request was refused as overload: {reason}");
        return new Failed(AggregateFailure.Overloaded, reason);
    }

    /// <summary>
    /// Classifies the failure of a load, a read, or a write that was certainly not applied.
    /// </summary>
    public Outcome OutcomeOf(Exception failure)
    {
        var isLasting = failure is UnusableHistoryException or NotPermittedException
            or QueryFailedException { IsFinal: true } or RaftClientException { Kind: FailureKind.Permanent };
        var reason = Outcome.ReasonOf(failure);
        if (ReleaseRefusedException.HasCaused(failure))
            return new Failed(AggregateFailure.Unavailable, reason);

        // During shutdown the client reports permanent failures, but a retry can succeed on another instance.
        return isLasting && !Instance.IsStopping()
            ? new Failed(AggregateFailure.Faulted, reason)
            : new Postponed(reason);
    }
}
