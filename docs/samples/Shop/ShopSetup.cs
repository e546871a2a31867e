using Akka.Cluster.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;

namespace Shop;

public static class ShopSetup
{
    /// <summary>The whole setup. On separate machines, each copy finds its address by itself.</summary>
    public static void Add(IServiceCollection services, string dataDirectory, string servers, string? address)
    {
        services.AddAkka("shop", akka => akka
            .WithRaftCluster(dataDirectory, servers, address)
            .WithShardRegion<Order>("orders", Order.Create, Order.Extractor, new ShardOptions())
            .WithProjection<Sales>("sales"));
    }
}
