using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;
using RaftAkka.Hosting;
using RaftAkka.Views;

namespace Shop;

public static class ShopSetup
{
    /// <summary>The whole setup on one machine. On several, the copies also need a secret.</summary>
    public static void Add(IServiceCollection services, string dataDirectory, string servers, string? address)
    {
        services.AddAkka("shop", akka => akka
            .WithRaftCluster(dataDirectory, servers, address)
            .WithTypedValues(typeof(Order).Assembly)
            .WithProjection<Sales>("sales"));
        services.AddAggregate<Order>(Order.Name);
        services.AddView<OrderList, OrderRows>("orders", Path.Combine(dataDirectory, "views"), view =>
        {
            view.From<Order>();
            view.EventTypes = [typeof(Placed), typeof(Paid), typeof(Expired)];
        });
    }
}
