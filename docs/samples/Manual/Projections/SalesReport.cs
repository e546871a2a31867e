using Akka.Actor;
using RaftAkka.Cluster.Projections;

namespace Manual;

/// <summary>Reads the projection in docs/building/projections.md.</summary>
public static class SalesReport
{
    public static async Task PrintAsync(ActorSystem system)
    {
        var projections = RaftProjections.Get(system);
        await projections.WaitForEndAsync("sales");
        Console.WriteLine(await projections.GetTotalAsync("sales", "tea"));
    }
}
