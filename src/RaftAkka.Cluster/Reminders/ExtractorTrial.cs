using Akka.Cluster.Sharding;
using RaftAkka.Cluster.AkkaInternals;

namespace RaftAkka.Cluster.Reminders;

/// <summary>
/// Asks an extractor for the shards of other messages to the entity of a reminder. The application's own
/// messages are unknown here, so a trial can prove a mismatch, but never that there is none.
/// </summary>
/// <param name="extractor">The application's extractor.</param>
/// <param name="reminder">A reminder to an entity.</param>
internal sealed class ExtractorTrial(IMessageExtractor extractor, Reminder reminder)
{
    private string Id { get; } = reminder.Recipient.EntityId!;

    private bool IsAkkasHash => HashesIds(extractor);

    /// <summary>Whether it has Akka's own method, which hashes the id, whatever the message is.</summary>
    public static bool HashesIds(IMessageExtractor extractor) =>
        new Func<string, object?, string>(extractor.ShardId).Method.DeclaringType
            == typeof(HashCodeMessageExtractor);

    /// <summary>Says how the extractor puts the entity into a second shard; null without a proof.</summary>
    /// <param name="shard">The shard of the envelope.</param>
    public string? FindMismatch(string shard)
    {
        if (IsAkkasHash) return null;

        // The application often sends the reminder's message to the entity itself. If not, the extractor may
        // have no shard for it but that of all unknown messages.
        var own = IsForEntity(reminder.Message) ? ShardOf(Id, reminder.Message) : null;
        if (own == shard) return null;

        var ofUnknown = ShardOf(Id, new Unknown());
        if (own is not null && (own != ofUnknown || DependsOnId(_ => new Unknown())))
            return $"gives a ShardingEnvelope the shard \"{shard}\", but the reminder's message \"{own}\"";

        // An extractor's rule for StartEntity may be unused and outdated, so a difference alone proves
        // nothing. It does if that rule spreads the ids over shards, while every envelope gets the shard of
        // unknown messages: then the extractor has no rule for envelopes.
        if (shard == ofUnknown && ShardOf(Id, ClusterTypes.StartOf(Id)) is { } started && started != shard
            && DependsOnId(ClusterTypes.StartOf) && !DependsOnId(EnvelopeOf))
            return $"gives each ShardingEnvelope the shard \"{shard}\", but StartEntity \"{started}\"";

        return null;
    }

    /// <summary>Says why the envelope's shard may be wrong; null if nothing points to that.</summary>
    public string? FindDoubt()
    {
        if (IsAkkasHash) return null;

        var shard = ShardOf(Id, EnvelopeOf(Id));
        if (ShardOf(Id, new Unknown()) is not null)
            return "has a shard for any message, so no trial shows whether it knows a ShardingEnvelope";

        return ShardOf(Id, ClusterTypes.StartOf(Id)) is { } started && started != shard
            ? $"gives a ShardingEnvelope the shard \"{shard}\", but StartEntity \"{started}\""
            : null;
    }

    private ShardingEnvelope EnvelopeOf(string id) => new(id, reminder);

    // The ids are similar to the real one, because an extractor may parse them. It may use only one end.
    private bool DependsOnId(Func<string, object> messageFor) => Enumerable.Range(0, 10)
        .SelectMany(digit => (string[])[$"{Id[..^1]}{digit}", $"{Id}{digit}", $"{digit}{Id[1..]}"])
        .Prepend(Id).Select(id => ShardOf(id, messageFor(id))).OfType<string>().Distinct().Skip(1).Any();

    private bool IsForEntity(object sent)
    {
        try
        {
            return extractor.EntityId(sent) == Id;
        }
        catch (Exception)
        {
            return false;   // An extractor may throw for a message that it does not know.
        }
    }

    private string? ShardOf(string id, object hint)
    {
        try
        {
            return extractor.ShardId(id, hint) is { Length: > 0 } shard ? shard : null;
        }
        catch (Exception)
        {
            return null;   // An extractor may throw for a message that it does not know.
        }
    }

    /// <summary>A message that no extractor knows.</summary>
    private sealed record Unknown;
}
