using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.HandOver;

/// <summary>
/// Returns the requests of <c>Ask</c> to a region that has dropped them. When a region gives up a shard, it
/// drops what it has buffered for it, so that no message arrives after a later one of the same sender. Each
/// <c>Ask</c> is a sender of its own, and no entity has seen its message. It can arrive after a later
/// <c>Ask</c> of a caller that has not waited for it. Other messages stay dropped.
/// </summary>
/// <remarks>
/// This is no actor, because the region must have the request again before it finishes its own stop.
/// </remarks>
internal sealed class DroppedRequests : ActorlessRef
{
    private readonly ShardingPaths _paths;

    private DroppedRequests(ExtendedActorSystem system)
    {
        _paths = new ShardingPaths(system.Settings);
        (Provider, Path) = (system.Provider, system.Provider.TempPath());
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    public static void ReturnToRegions(ExtendedActorSystem system) =>
        system.EventStream.Subscribe(new DroppedRequests(system), typeof(DeadLetter));

    protected override void TellInternal(object message, IActorRef sender)
    {
        if (message is DeadLetter { Message: Dropped dropped, Sender: { } region }
            && _paths.IsRegion(region.Path) && IsAsk(dropped.Sender))
            region.Tell(dropped.Message, dropped.Sender);
    }

    private static bool IsAsk(IActorRef? sender) => sender?.Path.Elements is ["temp", _];
}
