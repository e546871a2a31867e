using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Formation;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Formation;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class AkkaNodeTests
{
    private const string Settings = """
        akka { loglevel = ERROR, actor.provider = cluster }
        akka.coordinated-shutdown.run-by-actor-system-terminate = off
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
        """;

    [Fact]
    public async Task A_joining_node_shows_no_members_until_it_has_heard_of_all()
    {
        using var first = ActorSystem.Create("shop", Patience.Akka + Settings);
        using var second = ActorSystem.Create("shop", Patience.Akka + Settings);
        var (seed, joining) = (Akka.Cluster.Cluster.Get(first), Akka.Cluster.Cluster.Get(second));
        var (founder, node) = (new AkkaNode(seed), new AkkaNode(joining));
        founder.JoinSelf();
        await Within.Eventually("the founder is up", () => seed.SelfMember.Status == MemberStatus.Up);

        // The first of the events that a welcome causes.
        await Within.Eventually("Akka shows a part of the members", () =>
        {
            second.EventStream.Publish(new ClusterEvent.MemberUp(seed.SelfMember));
            return joining.State.Members.Count == 1;
        });
        Assert.Empty(node.Members);

        node.Join([founder.Name]);
        var members = await Within.Eventually(
            "it has joined", () => Task.FromResult(node.Members), seen => seen.Count > 0);
        Assert.Equal(new[] { founder.Name, node.Name }.Order(), members.Keys.Order());
    }

    [Fact]
    public async Task A_dead_member_is_removed_without_the_failure_detector()
    {
        const string patient = $$"""
            {{Settings}}
            akka.cluster { gossip-interval = 100 ms, leader-actions-interval = 100 ms }
            akka.cluster.failure-detector.acceptable-heartbeat-pause = 3600 s
            """;
        using var first = ActorSystem.Create("shop", Patience.Akka + patient);
        using var second = ActorSystem.Create("shop", Patience.Akka + patient);
        var survivor = new AkkaNode(Akka.Cluster.Cluster.Get(first));
        var dead = new AkkaNode(Akka.Cluster.Cluster.Get(second));
        survivor.JoinSelf();
        await Within.Eventually("one is up", () => survivor.Members.Count == 1);
        dead.Join([survivor.Name]);
        await Within.Eventually(
            "both are up", () => survivor.Members.Values.Count(status => status == MemberStatus.Up) == 2);
        await second.Terminate();

        survivor.Down(dead.Name);
        survivor.MarkDead(dead.Name);

        await Within.Eventually("it is removed", () => !survivor.Members.ContainsKey(dead.Name));
        Assert.Equal([survivor.Name], survivor.Members.Keys);
    }
}
