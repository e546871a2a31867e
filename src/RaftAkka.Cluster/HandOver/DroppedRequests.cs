using System.Runtime.CompilerServices;
using Akka.Actor;
using Akka.Cluster.Sharding;
using Akka.Event;
using RaftAkka.AkkaInternals;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.HandOver;

/// <summary>
/// Returns to its region the request of an <c>Ask</c> that sharding has dropped before an entity has seen it.
/// Each <c>Ask</c> is a sender of its own, so it needs no order. It can arrive after a later <c>Ask</c> of a
/// caller that has not waited for it. Other messages stay dropped, unless they are
/// <see cref="IReturnedToRegion"/>.
/// </summary>
/// <remarks>
/// <para>
/// When a region gives up a shard, it drops what it has buffered for it, so that no message arrives after a
/// later one of the same sender. And if the coordinator gives the shard back before it has stopped, the
/// region sends messages to the old shard actor, which no longer delivers them.
/// </para>
/// <para>
/// This is no actor, because a leaving region must have its buffered requests again before it stops. A
/// request at its last shard may come too late for that.
/// </para>
/// <para>
/// Two losses cannot be seen here. A stopping shard abandons its buffer for a passivating entity without an
/// event. And the dead letter of an <see cref="IDeadLetterSuppression"/> does not name the shard.
/// </para>
/// </remarks>
internal sealed class DroppedRequests : ActorlessRef
{
    // An entity that hangs keeps its shard alive, and the requests for that shard must not fill the heap.
    private static readonly TimeSpan ShardStopTimeout = TimeSpan.FromSeconds(30);

    // For the sender of each Ask, the first shard actor that has dropped its request.
    private readonly ConditionalWeakTable<IActorRef, IActorRef> _firstShards = [];
    private readonly ExtendedActorSystem _system;
    private readonly ShardingPaths _paths;

    private DroppedRequests(ExtendedActorSystem system)
    {
        _system = system;
        _paths = new ShardingPaths(system.Settings);
        (Provider, Path) = (system.Provider, system.Provider.TempPath());
    }

    public override ActorPath Path { get; }

    public override IActorRefProvider Provider { get; }

    public static void ReturnToRegions(ExtendedActorSystem system)
    {
        var requests = new DroppedRequests(system);
        system.EventStream.Subscribe(requests, typeof(DeadLetter));
        system.EventStream.Subscribe(requests, typeof(SuppressedDeadLetter));
        system.EventStream.Subscribe(requests, typeof(UnhandledMessage));
    }

    protected override void TellInternal(object message, IActorRef sender)
    {
        switch (message)
        {
            case DeadLetter { Message: Dropped dropped, Sender: { } region }:
                if (_paths.IsRegion(region.Path) && IsAsk(dropped.Sender))
                    region.Tell(dropped.Message, dropped.Sender);
                break;
            case SuppressedDeadLetter { Message: Dropped { Message: IReturnedToRegion } dropped } letter:
                if (_paths.IsRegion(letter.Sender.Path)) letter.Sender.Tell(dropped.Message, dropped.Sender);
                break;
            case AllDeadLetters lost when IsAsk(lost.Sender) && IsForEntity(lost.Message):
                if (RegionOfShard(lost.Recipient) is { } owner && IsAtFirstShard(lost))
                    _ = ReturnAfterStopAsync(lost, owner);
                break;
        }
    }

    private static bool IsAsk(IActorRef? sender) => sender?.Path.Elements is ["temp", _];

    // Sharding also asks its shards, for example for statistics. A region would give that to the
    // application's extractor, and would itself obey a PoisonPill.
    private static bool IsForEntity(object message) => message switch
    {
        ShardingEnvelope => true,
        IAutoReceivedMessage => false,
        _ => message.GetType().Assembly != typeof(ClusterSharding).Assembly,
    };

    // The region sends the request straight back until it learns that the shard has stopped. Without this
    // wait, the two would pass it to and fro for as long as the stop takes.
    private static async Task ReturnAfterStopAsync(AllDeadLetters lost, ActorSelection region)
    {
        using var timeout = new CancellationTokenSource(ShardStopTimeout);
        if (await lost.Recipient.WatchAsync(timeout.Token).ConfigureAwait(false))
            region.Tell(lost.Message, lost.Sender);
    }

    // A region starts a shard for each request. If that start always fails, a request would circle for ever.
    private bool IsAtFirstShard(AllDeadLetters lost) =>
        _firstShards.GetOrAdd(lost.Sender, lost.Recipient).Equals(lost.Recipient);

    /// <returns>Null if the actor is no shard. A coordinator has a path like a shard's.</returns>
    private ActorSelection? RegionOfShard(IActorRef? actor)
    {
        if (actor?.Path.Parent is not { } parent || !_paths.IsRegion(parent)) return null;

        // ShardRegion(typeName) would throw into the sender's Ask if the region has just stopped.
        var typeName = Uri.UnescapeDataString(parent.Name);
        var isStarted = ClusterSharding.Get(_system).ShardTypeNames.Contains(typeName);
        return isStarted ? _system.ActorSelection(parent) : null;
    }
}
