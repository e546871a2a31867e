using Akka.Actor;
using RaftAkka.Cluster.Aggregates.Deciding;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Gives an <see cref="AggregateShard"/> its place in Akka.Cluster.Sharding.</summary>
/// <param name="opening">Ends when the class has its services at this instance.</param>
internal sealed class ShardActor(Task<LocalShards> opening) : UntypedActor
{
    /// <summary>Lets open rounds end first. A <see cref="PoisonPill"/> would not wait for them.</summary>
    public const string HandOff = "hand-off";

    // Callers repeat what does not fit.
    private const int EarlyMax = 1_000;

    private const string Opened = "opened";

    private readonly List<(ShardEnvelope Message, IActorRef Sender)> _early = [];
    private (LocalShards Shards, AggregateShard Shard)? _open;

    protected override void PreStart()
    {
        if (opening.IsCompleted) Open();
        else opening.PipeTo(Self, success: _ => Opened);
    }

    protected override void OnReceive(object message)
    {
        switch (message)
        {
            case ShardEnvelope envelope when _open is var (shards, shard):
                shards.Deliver(shard, envelope, Sender);
                break;
            case ShardEnvelope envelope:
                if (_early.Count < EarlyMax) _early.Add((envelope, Sender));
                break;
            case Opened:
                Open();
                break;
            case HandOff:
                (_open?.Shard.DrainAsync() ?? Task.CompletedTask).WaitAsync(LocalShards.DrainTimeout)
                    .PipeTo(Self, success: () => PoisonPill.Instance, failure: _ => PoisonPill.Instance);
                break;
            default:
                Unhandled(message);
                break;
        }
    }

    protected override void PostStop() => _open?.Shards.Remove(_open.Value.Shard);

    private void Open()
    {
        var (shards, shard) = _open ??= (opening.Result, opening.Result.Add());
        _early.ForEach(early => shards.Deliver(shard, early.Message, early.Sender));
        _early.Clear();
    }
}
