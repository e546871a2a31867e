using System.Globalization;
using RaftAkka.KeyValue;
using RaftAkka.TestKit;

namespace RaftAkka.Simulation.Workloads;

/// <summary>Users increment a counter by compare-and-swap, through the public client of the key-value store.</summary>
internal static class SharedCounter
{
    public static void SetUp(SimulatedCluster<KeyValueMachine> cluster)
    {
        var taken = new HashSet<int>();
        cluster.AddUsers(4, async user =>
        {
            var store = new KeyValueClient(user.Client);
            var seen = (await store.GetAsync("counter"))?.ValueText;
            var next = int.Parse(seen ?? "0", CultureInfo.InvariantCulture) + 1;
            if ((await store.CompareAndSwapAsync("counter", seen, $"{next}")).Swapped)
                cluster.Require("no number is taken twice", taken.Add(next), $"{user.Name} also got {next}");
        });
    }
}
