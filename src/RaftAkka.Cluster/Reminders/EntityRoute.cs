using System.Reflection;
using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Settings;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Tries a reminder on the extractor of a shard region, before the region gets it. Akka takes only the
/// entity's id from a <see cref="ShardingEnvelope"/>, and asks the application's extractor for the shard and
/// the message. A null or an exception there restarts the region or the shard, and a wrong shard starts a
/// second copy of the entity.
/// </summary>
internal sealed class EntityRoute
{
    private const string ShardRemedy =
        "Let the extractor compute the shard from the entity id, without a use of messageHint. Or let "
        + "its ShardId or ExtractShardId return the shard of the entity's own messages for a "
        + "ShardingEnvelope, and null for unknown messages";

    private const string MessageRemedy =
        "Let the extractor pass a Reminder on as it is, in EntityMessage or ExtractEntityId";

    // Also ends the search among extractors that refer to each other.
    private const int CallDepthMax = 8;

    private static readonly MethodInfo HashedShardId = typeof(HashCodeMessageExtractor).GetMethod(
        nameof(HashCodeMessageExtractor.ShardId), [typeof(string), typeof(object)])!;

    private readonly IMessageExtractor? _extractor;
    private readonly bool _ignoresHint;

    /// <param name="region">A shard region of this node, or its proxy.</param>
    public EntityRoute(IActorRef region)
    {
        // Akka has no query for the extractor, but gives it to the region's constructor.
        var arguments = (region as ActorRefWithCell)?.Underlying.Props.Arguments ?? [];
        _extractor = arguments.OfType<IMessageExtractor>().FirstOrDefault();
        _ignoresHint = _extractor is not null && IgnoresHint(_extractor, ShardIdOf(_extractor), depth: 0);
    }

    /// <summary>Wraps a reminder for the region.</summary>
    /// <param name="reminder">The reminder.</param>
    /// <param name="outcome">The sentence of a refusal that says what became of the reminder.</param>
    /// <exception cref="ReminderRefusedException">It may not reach its entity.</exception>
    public ShardingEnvelope Wrap(Reminder reminder, string outcome)
    {
        var envelope = new ShardingEnvelope(reminder.Recipient.EntityId!, reminder);
        if (FindProblem(envelope, reminder) is not { } problem) return envelope;

        throw new ReminderRefusedException(
            $"No sure route for {ReminderText.Of(reminder.Stored)}: the extractor of its shard region "
            + $"{MessageText.Line(problem.Fact)}. {outcome} {problem.Remedy}.");
    }

    private static MethodInfo ShardIdOf(IMessageExtractor extractor) =>
        new Func<string, object?, string>(extractor.ShardId).Method;

    // No trial can show this: an extractor may hash the id for all messages but the application's own.
    // The hint may be passed on to a base class or to an extractor in a field, if those ignore it.
    private static bool IgnoresHint(IMessageExtractor extractor, MethodInfo method, int depth)
    {
        if (method == HashedShardId) return true;
        if (method.GetMethodBody() is null || depth == CallDepthMax) return false;

        var steps = MethodBodies.StepsOf(method).ConvertAll(step => step.Used);
        var inner = steps.OfType<FieldInfo>()
            .Where(field => field.IsStatic || field.DeclaringType!.IsInstanceOfType(extractor))
            .Select(field => field.GetValue(extractor)).OfType<IMessageExtractor>().ToList();
        return steps.Index()
            .Where(step => step.Item is ParameterInfo { Position: 1 })
            .All(hint => steps.ElementAtOrDefault(hint.Index + 1) is MethodInfo next && IsIgnoredBy(next));

        // An extractor that a property or a method returns cannot be inspected.
        bool IsIgnoredBy(MethodInfo called) =>
            !steps.OfType<MethodInfo>().Any(step => step.ReturnType.IsAssignableTo(typeof(IMessageExtractor)))
            && called.Name == HashedShardId.Name && called.GetParameters().Length == 2
            && inner.TrueForAll(one => IgnoresHint(one, ShardIdOf(one), depth + 1))
            && (method.DeclaringType!.IsSubclassOf(called.DeclaringType!)
                ? IgnoresHint(extractor, called, depth + 1)
                : inner.Exists(called.DeclaringType!.IsInstanceOfType));
    }

    private Problem? FindProblem(ShardingEnvelope envelope, Reminder reminder)
    {
        if (_extractor is null)
            return new("is not among the region's arguments", "Use a version of Akka that RaftAkka supports");

        var problem = new Problem("gives no shard for a ShardingEnvelope", ShardRemedy);
        try
        {
            var shard = _extractor.ShardId(envelope.EntityId, envelope);
            if (string.IsNullOrEmpty(shard)) return problem;
            if (!_ignoresHint && (DoubtAbout(shard, envelope) ?? Contradiction(shard, reminder)) is { } doubt)
                return new(doubt, ShardRemedy);

            problem = new Problem("gives no message for a Reminder", MessageRemedy);
            return _extractor.EntityMessage(envelope.Message) is null ? problem : null;
        }
        catch (Exception e)
        {
            return problem with { Fact = $"{problem.Fact}, but throws {e.GetType().Name}: {e.Message}" };
        }
    }

    // An extractor that looks at messages is trusted if it has a rule for envelopes.
    private string? DoubtAbout(string shard, ShardingEnvelope envelope)
    {
        var id = envelope.EntityId;
        var fallback = TryShardOf(id, new Unknown(0));
        if (fallback is not null && !TellsFromUnknown(envelope, fallback))
            return $"looks at messages, and gives a ShardingEnvelope the shard \"{shard}\" as it would any "
                + "unknown message, so the entity could start a second time";

        var started = TryShardOf(id, new ShardRegion.StartEntity(id));
        return started is null || started == fallback || started == shard
            ? null
            : $"gives a ShardingEnvelope the shard \"{shard}\", but StartEntity the shard \"{started}\"";
    }

    // The reminder's message is often one that the application also sends to the entity itself.
    private string? Contradiction(string shard, Reminder reminder)
    {
        var id = reminder.Recipient.EntityId!;
        try
        {
            return _extractor!.EntityId(reminder.Message) == id
                && TryShardOf(id, reminder.Message) is { } own && own != shard
                ? $"gives a ShardingEnvelope the shard \"{shard}\", but the reminder's message \"{own}\""
                : null;
        }
        catch (Exception)
        {
            return null;   // An extractor may throw for a message that it does not know.
        }
    }

    private bool TellsFromUnknown(ShardingEnvelope envelope, string fallback)
    {
        // A hash of the whole message differs for the envelope, too, without a rule for it.
        var id = envelope.EntityId;
        var digits = Enumerable.Range(0, 10);
        if (digits.Any(digit => TryShardOf(id, new Unknown(digit)) != fallback)) return false;

        // This id may belong to the shard for unknown messages, but not all similar ids do.
        var similar = digits.SelectMany(digit => (string[])[$"{id[..^1]}{digit}", $"{id}{digit}"]);
        return similar.Prepend(id).Any(other =>
            TryShardOf(other, new ShardingEnvelope(other, envelope.Message)) is { } shard
            && shard != TryShardOf(other, new Unknown(0)));
    }

    private string? TryShardOf(string id, object message)
    {
        try
        {
            return _extractor!.ShardId(id, message) is { Length: > 0 } shard ? shard : null;
        }
        catch (Exception)
        {
            return null;   // An extractor may throw for a message that it does not know.
        }
    }

    private sealed record Problem(string Fact, string Remedy);

    /// <summary>A message that no extractor knows.</summary>
    private sealed record Unknown(int Number);
}
