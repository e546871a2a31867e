using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Tests a reminder against a shard region's message extractor before the region gets it. Akka takes only the
/// entity id from a <see cref="ShardingEnvelope"/>, and asks the application's extractor for the shard and
/// the message. A null or an exception there restarts the region or the shard, and a wrong shard starts the
/// entity twice. A proven fault rejects the reminder; a suspected one logs a single warning.
/// </summary>
/// <param name="region">A shard region of this node, or its proxy.</param>
/// <param name="log">The application's log.</param>
internal sealed class EntityRoute(IActorRef region, ILoggingAdapter log)
{
    private const string ShardRemedy =
        "Let the extractor compute the shard from the entity id alone. Or let its ShardId or ExtractShardId "
        + "return the shard of the entity's own messages for a ShardingEnvelope, and null for unknown "
        + "messages";

    private const string MessageRemedy =
        "Let the extractor pass a Reminder on as it is, in EntityMessage or ExtractEntityId";

    private readonly IMessageExtractor? _extractor = ExtractorOf(region);

    private bool _hasLookedForDoubt;
    private bool _hasWarned;

    /// <summary>
    /// Whether the region is a proxy. Its faults only cause a warning, because no reminder is delivered
    /// through a proxy, and its extractor may differ from the region's.
    /// </summary>
    public bool IsProxy { get; init; }

    /// <summary>
    /// Reads the extractor from the region's constructor arguments, because Akka has no API for it.
    /// </summary>
    public static IMessageExtractor? ExtractorOf(IActorRef region) =>
        ActorTree.PropsOf(region)?.Arguments.OfType<IMessageExtractor>().FirstOrDefault();

    /// <summary>Wraps a reminder for the region.</summary>
    /// <param name="reminder">The reminder.</param>
    /// <param name="outcome">The sentence of a refusal that says what became of the reminder.</param>
    /// <exception cref="ReminderRefusedException">It would not reach its entity.</exception>
    public ShardingEnvelope Wrap(Reminder reminder, string outcome)
    {
        var envelope = new ShardingEnvelope(reminder.Recipient.EntityId!, reminder);
        if (_extractor is null || (IsProxy && _hasWarned)) return envelope;

        var trial = new ExtractorTrial(_extractor, reminder);
        if (FindFault(trial, envelope) is not { } fault)
        {
            if (!IsProxy && !Interlocked.Exchange(ref _hasLookedForDoubt, true)) WarnOfDoubt(trial, reminder);
            return envelope;
        }

        var fact = MessageText.Line(fault.Fact);
        if (!IsProxy)
            throw new ReminderRefusedException(
                $"No route for {ReminderText.Of(reminder.Stored)}: the extractor of its shard region {fact}. "
                + $"{outcome} {fault.Remedy}.");

        if (!Interlocked.Exchange(ref _hasWarned, true))
            log.Warning(
                LogId.ExtractorDoubtful,
                "The extractor of the proxy for {0} {1}. If the region has the same extractor, its reminders "
                + "stay pending. {2}.", MessageText.Line(reminder.Recipient.Name), fact, fault.Remedy);
        return envelope;
    }

    private Fault? FindFault(ExtractorTrial trial, ShardingEnvelope envelope)
    {
        var fault = new Fault("gives no shard for a ShardingEnvelope", ShardRemedy);
        try
        {
            var shard = _extractor!.ShardId(envelope.EntityId, envelope);
            if (string.IsNullOrEmpty(shard)) return fault;
            if (trial.FindMismatch(shard) is { } mismatch) return new Fault(mismatch, ShardRemedy);

            fault = new Fault("gives no message for a Reminder", MessageRemedy);
            return _extractor.EntityMessage(envelope.Message) is null ? fault : null;
        }
        catch (Exception e)
        {
            return fault with { Fact = $"{fault.Fact}, but throws {e.GetType().Name}: {e.Message}" };
        }
    }

    private void WarnOfDoubt(ExtractorTrial trial, Reminder reminder)
    {
        if (trial.FindDoubt() is not { } doubt) return;

        log.Warning(
            LogId.ExtractorDoubtful,
            "The extractor of the shard region {0} {1}. Reminders are delivered, each in a ShardingEnvelope. "
            + "If an entity's own messages get another shard than that, a reminder starts the entity "
            + "a second time. Otherwise nothing needs to change.",
            MessageText.Line(reminder.Recipient.Name), MessageText.Line(doubt));
    }

    private sealed record Fault(string Fact, string Remedy);
}
