using System.Globalization;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.HandOver;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// A message to an aggregate. Its sender computes the shard, so instances with different numbers of shards
/// cannot pass it in a circle. Senders repeat what is lost, so a dead letter needs no log line.
/// </summary>
internal abstract record ShardEnvelope(string Shard) : IDeadLetterSuppression;

internal sealed record RequestEnvelope(string Shard, AggregateRequest Request)
    : ShardEnvelope(Shard), IReturnedToRegion;

internal sealed record NoticeEnvelope(string Shard, DueNotice Notice)
    : ShardEnvelope(Shard), IReturnedToRegion;

/// <summary>
/// Asks whether a message has failed, and waits for its next attempt. The answer is a
/// <see cref="RetryAnswer"/>.
/// </summary>
internal sealed record RetryQuestion(string Shard, DueNotice Message) : ShardEnvelope(Shard);

/// <summary>
/// Asks a shard for a sign of life. The answer is an <see cref="AggregateReply"/> with its number as the id.
/// </summary>
internal sealed record ShardProbe(int Number) : ShardEnvelope(Number.ToString(CultureInfo.InvariantCulture));

internal sealed record RetryAnswer(bool AwaitsRetry) : IDeadLetterSuppression;

/// <summary>Each shard has one actor with its name, so no application's id becomes an actor's name.</summary>
internal sealed class ActorPerShard() : HashCodeMessageExtractor(1)
{
    public override string? EntityId(object message) => (message as ShardEnvelope)?.Shard;

    public override string ShardId(string entityId, object? messageHint = null) => entityId;
}
