using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Serialization;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using AkkaCluster = Akka.Cluster.Cluster;

namespace RaftAkka.Hosting.Tests;

/// <summary>Raft in applications that use Akka.Cluster, with Akka's default serializer for their own messages.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class BesideAkkaClusterTests : HostedApplication
{
    [Fact]
    public Task An_applications_messages_arrive_as_before() => ExchangeAsync(
        FreeAddress(),
        services => services.AddRaft(Server),
        _ => { },
        host => host.Services.GetRequiredService<IRaftClient>());

    [Fact]
    public Task An_applications_messages_arrive_as_before_with_Raft_in_AddAkka() => ExchangeAsync(
        FreeAddress(),
        _ => { },
        akka => akka.WithRaft(Server).WithRaftClient(),
        host => host.Services.GetRequiredService<ActorSystem>().GetRaftClient());

    [Fact]
    public Task An_applications_messages_arrive_as_before_in_an_actor_system_that_it_shares_with_Raft() => ExchangeAsync(
        Address,
        _ => { },
        akka => akka
            .WithRaftInSharedSystem(options =>
            {
                Server(options);
                options.ConfigureRemoting = false;
            })
            .WithRaftClientInSharedSystem(options =>
            {
                options.Cluster = "hosted";
                options.Seeds.Add(Address);
            }),
        host => host.Services.GetRequiredService<ActorSystem>().GetRaftClient());

    /// <param name="address">The address of the application with Raft.</param>
    /// <param name="addRaft">Adds Raft to its services.</param>
    /// <param name="withRaft">Adds Raft to its actor system.</param>
    /// <param name="clientOf">Finds its Raft client.</param>
    private static async Task ExchangeAsync(
        string address, Action<IServiceCollection> addRaft, Action<AkkaConfigurationBuilder> withRaft,
        Func<IHost, IRaftClient> clientOf)
    {
        using var first = Host(services =>
        {
            addRaft(services);
            services.AddPatientAkka("shop", akka => withRaft(akka.AddHocon(Clustered(address), HoconAddMode.Append)));
        });
        using var second = Host(services => services.AddPatientAkka(
            "shop", akka => akka.AddHocon(Clustered(FreeAddress()), HoconAddMode.Append)));
        await first.StartAsync();
        await second.StartAsync();
        var (here, there) = (SystemOf(first), SystemOf(second));
        here.ActorOf(Props.Create(() => new Warehouse()), "warehouse");
        await AkkaCluster.Get(here).JoinAsync(AkkaCluster.Get(here).SelfAddress);
        await AkkaCluster.Get(there).JoinAsync(AkkaCluster.Get(here).SelfAddress);

        var root = new RootActorPath(AkkaCluster.Get(here).SelfAddress);
        var answer = await there.ActorSelection(root / "user" / "warehouse")
            .Ask<OrderPacked>(new OrderPlaced("A-1", 2), Patience.Limit);
        await new KeyValueClient(clientOf(first)).PutAsync("orders/A-1", "packed");

        Assert.Equal(new OrderPacked("A-1", 2), answer);
        Assert.IsType<NewtonSoftJsonSerializer>(here.Serialization.FindSerializerForType(typeof(OrderPlaced)));
        await second.StopAsync();
        await first.StopAsync();
    }

    private static ActorSystem SystemOf(IHost host) => host.Services.GetRequiredService<ActorSystem>();

    private static Config Clustered(string address) =>
        $$"""
        akka {
          loglevel = WARNING
          actor.provider = cluster
          remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{address.Split(':')[1]}} }
        }
        """;

    private sealed record OrderPlaced(string Id, int Count);

    private sealed record OrderPacked(string Id, int Count);

    private sealed class Warehouse : ReceiveActor
    {
        public Warehouse() => Receive<OrderPlaced>(order => Sender.Tell(new OrderPacked(order.Id, order.Count)));
    }
}
