using Akka.Actor;
using Akka.Actor.Dsl;
using RaftAkka.Cluster.Formation;

namespace RaftAkka.Cluster.Tests.Formation;

/// <summary>When a singleton's manager no longer counts for a conflict of leases.</summary>
[Needs(Need.RealTime)]
public sealed class StoppedManagerTests
{
    private const string Lease = "shop-singleton-akka://shop/user/parent/manager";

    [Fact]
    public async Task A_stopped_manager_is_gone_before_its_parent_has_noticed()
    {
        using var system = (ExtendedActorSystem)ActorSystem.Create("shop");
        var resume = new TaskCompletionSource();
        var parent = system.ActorOf(
            actor => actor.ReceiveAny((_, context) =>
            {
                context.Sender.Tell(context.ActorOf(Props.Empty, "manager"));
                resume.Task.Wait(Patience.Limit);
            }),
            "parent");
        var manager = await parent.Ask<IActorRef>("start", Patience.Limit);
        Assert.True(LeaseConflicts.HasManager(system, Lease));

        await manager.GracefulStop(Patience.Limit);
        var hasManager = LeaseConflicts.HasManager(system, Lease);
        resume.SetResult();

        Assert.False(hasManager);
    }
}
