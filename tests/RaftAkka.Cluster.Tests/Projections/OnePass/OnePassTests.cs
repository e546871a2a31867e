using System.Globalization;
using Akka.Actor;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Projections.OnePass;

/// <summary>
/// Two projections meet events, deletes, erases, resets, skips, releases, rollbacks and crashes. After each
/// command, the journal must have what one pass over the events in their order gives.
/// </summary>
public sealed class OnePassTests(ITestOutputHelper output) : IDisposable
{
    // Only for its serializers.
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "simulated", "akka { loglevel = OFF, stdout-loglevel = OFF }");

    private static long FirstSeed => long.Parse(
        Environment.GetEnvironmentVariable("RAFTAKKA_FIRST_SEED") ?? "1", CultureInfo.InvariantCulture);

    // One server gets further in a seed, and three must also agree with each other.
    [Theory]
    [InlineData(1, SimulatedFaults.Network | SimulatedFaults.Processes, 10)]
    [InlineData(3, SimulatedFaults.All, 2)]
    public void Each_projection_equals_one_pass_over_the_events(int servers, SimulatedFaults faults, int part)
    {
        var (seen, model) = (new SortedDictionary<string, int>(), default(JournalHistory));
        var options = new SimulationOptions
        {
            FirstSeed = FirstSeed,
            Seeds = Sweep.Of(whole: 25 * part, part),
            Servers = servers,
            Faults = faults,
            Workers = 1,
        };

        var report = Simulator.Run(
            () => new JudgedJournal(() => model!),
            cluster =>
            {
                model = new JournalHistory(new(_system, null), cluster.Require, seen);
                new ProjectionUsers(_system, model) { MayStaySick = faults.HasFlag(SimulatedFaults.Disks) }
                    .AddTo(cluster);
            },
            options);

        output.WriteLine($"{report}; {string.Join(", ", seen)}");
        if (servers == 1) Assert.Empty(ExpectedPass.Cases.Except(seen.Keys));
    }

    public void Dispose() => _system.Dispose();
}
