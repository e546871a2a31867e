using Akka.Cluster.Hosting;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;
using RaftAkka.Views;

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
        services.AddView<OrderList, OrderRows>("orders", Path.Combine(dataDirectory, "views"), view =>
        {
            view.IdPrefixes = ["order-"];
            view.EventTypes = [typeof(Placed), typeof(Paid), typeof(Expired)];
        });
    }
}
