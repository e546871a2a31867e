using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Cluster.Formation;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Formation;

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
        using var first = ActorSystem.Create("shop", Settings);
        using var second = ActorSystem.Create("shop", Settings);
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
}
