using Akka.Actor;
using RaftAkka.Dispatch;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence.Storage;
using RaftAkka.Server.Reads;

namespace RaftAkka.Persistence.Connections;

/// <summary>
/// The journal's server in this process, for code that keeps cached data up to date from it.
/// </summary>
internal sealed class LocalReplica(HostedGroup server, ReplicaFeed feed)
{
    private readonly IActorRefProvider _provider = ((ExtendedActorSystem)server.System).Provider;

    // A selection, not a reference, because each restart of the server creates a new actor.
    private readonly ActorSelection _actor = new(server.Node, "server");

    public ReplicaFeed Feed => feed;

    /// <summary>
    /// Starts a read barrier, which passes once the feed has delivered everything committed before it began.
    /// </summary>
    public void StartBarrier(IBarrierWaiter waiter)
    {
        // If the thread pool is idle, run the server's actors inline to avoid a thread switch. Otherwise
        // queue the barrier on the pool, so that more readers can share it.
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
