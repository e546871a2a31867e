using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Calling;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>The shards of one class that run at this instance, with its stand-in. Thread-safe.</summary>
/// <param name="services">Those of the class.</param>
/// <param name="calls">Gets the replies to this instance's own calls directly.</param>
/// <param name="replies">The sender of those calls.</param>
internal sealed class LocalShards(EngineServices services, CallTable calls, IActorRef replies)
{
    // An instance that stops gives its entities 9 s.
    public static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(8);

    private static readonly Postponed Alive = new("The shard is there.");

    private readonly ConcurrentDictionary<AggregateShard, bool> _shards = new();
    private readonly Action<AggregateReply> _replyHere = calls.OnReply;

    public IEnumerable<AggregateShard> All => _shards.Select(shard => shard.Key);

    public AggregateShard Add()
    {
        var shard = new AggregateShard(services);
        _shards[shard] = true;
        return shard;
    }

    public void Remove(AggregateShard shard)
    {
        shard.Stop();
        _shards.TryRemove(shard, out _);
    }

    public void Deliver(AggregateShard shard, ShardEnvelope message, IActorRef sender)
    {
        switch (message)
        {
            case RequestEnvelope envelope:
                shard.Receive(envelope.Request, ReplyTo(sender));
                break;
            case NoticeEnvelope envelope:
                shard.Receive(envelope.Notice);
                break;
            case RetryQuestion question:
                sender.Tell(new RetryAnswer(shard.AwaitsRetry(question.Message)), ActorRefs.NoSender);
                break;
            case ShardProbe probe:
                sender.Tell(new AggregateReply(probe.Number, Attempts: 1, Alive), ActorRefs.NoSender);
                break;
        }
    }

    private Action<AggregateReply> ReplyTo(IActorRef caller) =>
        ReferenceEquals(caller, replies) ? _replyHere : reply => caller.Tell(reply, ActorRefs.NoSender);
}
