using Akka.Actor;
using Akka.Cluster;
using Akka.Hosting;
using Microsoft.Extensions.Diagnostics.HealthChecks;

[assembly: HostingStartup(typeof(ShopCluster))]

/// <summary>
/// Adds an Akka.Cluster with default serialization to the first start of a web application's servers. Each
/// member sends an order to the seed, n1, and is unhealthy until the answer arrives.
/// </summary>
public sealed class ShopCluster : IHostingStartup
{
    private static volatile bool _isPacked;

    public void Configure(IWebHostBuilder builder) => builder.ConfigureServices((host, services) =>
    {
        if (Directory.Exists(host.Configuration["Raft:DataDirectory"])) return;

        var seedPort = host.Configuration["Shop:SeedPort"];
        var port = host.Configuration["Raft:Server"] == "n1" ? seedPort : "0";
        var seed = $"akka.tcp://shop@127.0.0.1:{seedPort}";
        var hocon = $$"""
            akka.actor.provider = cluster
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = {{port}} }
            akka.remote.retry-gate-closed-for = 100 ms
            akka.cluster { seed-nodes = ["{{seed}}"], seed-node-timeout = 500 ms, gossip-interval = 100 ms }
            akka.cluster { leader-actions-interval = 100 ms, downing-provider-class = "" }
            # The seed gets killed, so the others cannot leave in order.
            akka.coordinated-shutdown.phases.cluster-exiting.timeout = 100 ms
            akka.coordinated-shutdown.phases.cluster-leave.timeout = 100 ms
            """;
        services.AddHealthChecks().AddCheck(
            "order", () => _isPacked ? HealthCheckResult.Healthy() : HealthCheckResult.Unhealthy());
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
            Receive<OrderPacked>(order =>
            {
                Console.WriteLine($"Packed order {order.Id}");
                _isPacked = true;
            });
        }
    }
}
