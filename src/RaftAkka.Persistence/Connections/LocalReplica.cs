using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Storage;
using RaftAkka.Server.Reads;

namespace RaftAkka.Persistence.Connections;

/// <summary>The journal's server in this process, for code that keeps data current from it.</summary>
internal sealed class LocalReplica(HostedGroup server, ReplicaFeed feed)
{
    private readonly IActorRefProvider _provider = ((ExtendedActorSystem)server.System).Provider;

    // Each restart brings another actor.
    private readonly ActorSelection _actor = new(server.Node, "server");

    public ReplicaFeed Feed => feed;

    /// <summary>Passes when the feed has told of everything that was committed before it began.</summary>
    public void StartBarrier(IBarrierWaiter waiter)
    {
        // A single caller runs the server on its own thread, which saves waking another. Under load, the
        // barrier waits behind the pool's work, so that more readers share it.
        if (RunQueue.IsPoolIdle) Send(waiter);
        else PoolWork.Shared.Run(() => Send(waiter));
    }

    private void Send(IBarrierWaiter waiter)
    {
        if (server.IsStopped || server.Failure is not null)
        {
            waiter.OnBegin();
            waiter.OnEnd(hasPassed: false);
            return;
        }

        var actors = RunQueue.TryEnter();
        try
        {
            new LocalBarrier(_provider, _actor, waiter).Send();
        }
        finally
        {
            actors?.Drain();
        }
    }
}
