using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Deciding;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Gives an <see cref="AggregateShard"/> its place in Akka.Cluster.Sharding.</summary>
internal sealed class ShardActor(AggregateRegion region) : UntypedActor
{
    /// <summary>Lets open rounds end first. A <see cref="PoisonPill"/> would not wait for them.</summary>
    public const string HandOff = "hand-off";

    // An instance that stops gives its entities 9 s.
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(8);

    private readonly AggregateShard _shard = region.AddShard();

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case RequestEnvelope envelope:
                _shard.Receive(envelope.Request, region.ReplyTo(Sender));
                break;
            case NoticeEnvelope envelope:
                _shard.Receive(envelope.Notice);
                break;
            case RetryQuestion question:
                Sender.Tell(new RetryAnswer(_shard.AwaitsRetry(question.Message)));
                break;
            case HandOff:
                _shard.DrainAsync().WaitAsync(DrainTimeout)
                    .PipeTo(Self, success: () => PoisonPill.Instance, failure: _ => PoisonPill.Instance);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop() => region.RemoveShard(_shard);
}
