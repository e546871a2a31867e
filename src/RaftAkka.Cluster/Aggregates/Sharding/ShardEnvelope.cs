using System.Globalization;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.HandOver;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// A message to an aggregate. The sender computes the shard, so that instances with different numbers of
/// shards cannot forward it in a loop. Senders resend lost messages, so dead letters are not logged.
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
/// A liveness probe. The shard sends back an <see cref="AggregateReply"/> whose call id is the shard's
/// number.
/// </summary>
internal sealed record ShardProbe(int Number) : ShardEnvelope(Number.ToString(CultureInfo.InvariantCulture));

internal sealed record RetryAnswer(bool AwaitsRetry) : IDeadLetterSuppression;

/// <summary>
/// Gives each shard a single entity, named after the shard, so that application ids never become actor names.
/// </summary>
internal sealed class ActorPerShard() : HashCodeMessageExtractor(1)
{
    public override string? EntityId(object message) => (message as ShardEnvelope)?.Shard;

    public override string ShardId(string entityId, object? messageHint = null) => entityId;
}
