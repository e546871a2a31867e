using Akka.Cluster.Hosting;
using Akka.Hosting;

namespace Wallets;

/// <summary>The script that fixes data, in docs/building/recipes.md.</summary>
public static class RepairScript
{
    public static void AssignRoles(AkkaConfigurationBuilder akka, bool isScript)
    {
        akka.AddHocon("akka.cluster.sharding.role = app", HoconAddMode.Prepend)
            .WithClustering(new ClusterOptions { Roles = [isScript ? "script" : "app"] });
    }
}
