using System.Globalization;
using RaftAkka.Persistence.Storage;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>The real router and engine, while instances pause and crash.</summary>
public sealed class StandInSimulationTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(false), InlineData(true)]
    public void Stand_ins_keep_the_rules_of_calls_and_messages(bool isStormy)
    {
        var first = Environment.GetEnvironmentVariable("RAFTAKKA_FIRST_SEED") ?? "1";
        var seen = new HashSet<string>();

        var report = Simulator.Run(
            () => new JournalMachine(), cluster => _ = new LogbookOffice(cluster, isStormy, seen),
            new SimulationOptions
            {
                FirstSeed = long.Parse(first, CultureInfo.InvariantCulture),
                Seeds = Sweep.Of(whole: 200, part: 3),
                Workers = 1,
                Faults = isStormy ? SimulatedFaults.All : SimulatedFaults.None,
            });

        output.WriteLine($"{report}; {string.Join(", ", seen.Order())}");
        Assert.Superset(new HashSet<string> { "kill", "pause", "stand-in", "check", "message" }, seen);
    }
}
