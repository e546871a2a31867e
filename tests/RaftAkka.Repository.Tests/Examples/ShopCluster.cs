using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;

[assembly: HostingStartup(typeof(ShopCluster))]

/// <summary>Adds an Akka.Cluster with default serialization to a web application. Each member sends an order to the seed.</summary>
public sealed class ShopCluster : IHostingStartup
{
    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices((host, services) =>
    {
        var seed = $"akka.tcp://shop@127.0.0.1:{host.Configuration["Shop:SeedPort"]}";
        var hocon = $$"""
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{host.Configuration["Shop:Port"]}} }
            akka.remote.retry-gate-closed-for = 100 ms
            akka.cluster { seed-nodes = ["{{seed}}"], seed-node-timeout = 500 ms, gossip-interval = 100 ms }
            akka.cluster { leader-actions-interval = 100 ms, downing-provider-class = "" }
            """;
        services.AddAkka("shop", akka => akka.AddHocon(hocon, HoconAddMode.Prepend).WithActors((system, _) =>
        {
            var warehouse = system.ActorOf(Props.Create<Warehouse>(), "warehouse");
            Cluster.Get(system).RegisterOnMemberUp(
                () => system.ActorSelection($"{seed}/user/warehouse").Tell(new OrderPlaced("A-1"), warehouse));
        }));
    });

    private sealed record OrderPlaced(string Id);

    private sealed record OrderPacked(string Id);

    private sealed class Warehouse : ReceiveActor
    {
        public Warehouse()
        {
            Receive<OrderPlaced>(order => Sender.Tell(new OrderPacked(order.Id)));
            Receive<OrderPacked>(order => Console.WriteLine($"Packed order {order.Id}"));
        }
    }
}
