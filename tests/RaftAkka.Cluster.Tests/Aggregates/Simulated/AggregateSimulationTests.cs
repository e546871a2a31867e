using System.Globalization;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Worlds;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// The real engine and caller, as two rival homes and as copies beside replicas, under all faults of the
/// journal's servers.
/// </summary>
public sealed class AggregateSimulationTests(ITestOutputHelper output) : IDisposable
{
    private readonly VirtualInstance _instance = new(type => type.Namespace == typeof(Diary).Namespace);
    private readonly HashSet<string> _seen = [];
    private DiaryJudge? _judge;

    [Fact]
    public void Aggregates_keep_their_rules_through_crashes_retries_erases_and_restores()
    {
        var first = Environment.GetEnvironmentVariable("RAFTAKKA_FIRST_SEED") ?? "1";

        var report = Run(
            long.Parse(first, CultureInfo.InvariantCulture), Sweep.Of(whole: 2000, part: 8), PlantedBug.None);

        output.WriteLine($"{report}; {string.Join(", ", _seen.Order())}");
        string[] wanted =
        [
            "erase", "restore", "jump", "message", "reminder", "shared write", "Refused", "KeyReused",
            "Faulted", "OutcomeUnknown", nameof(WriterConflict), nameof(HistoryLost), nameof(HistoryErased),
            nameof(CommandAlreadyStored), nameof(StoreSnapshot), "local answer", "sent home",
            SimulatedReplica.LaggingLoad,
        ];
        Assert.Empty(wanted.Except(_seen));
    }

    [Theory]
    [InlineData(PlantedBug.DropsMessages, 1, DiaryJudge.IsTransaction)]
    [InlineData(PlantedBug.MisnumbersSnapshots, 1, DiaryJudge.IsFold, DiaryJudge.IsNeverStale)]
    [InlineData(PlantedBug.ForgetsKeys, 1, DiaryJudge.HasOneOutcome)]
    [InlineData(PlantedBug.ConfirmsAnyState, 1, DiaryJudge.IsNeverStale)]
    [InlineData(PlantedBug.LooksUpNoKey, 13, DiaryJudge.SkipsStoredKeys)]
    [InlineData(PlantedBug.ListsNewestFirst, 1, DiaryJudge.KeepsOrder)]
    [InlineData(PlantedBug.IgnoresRevisions, 1, DiaryJudge.HasRevision)]
    [InlineData(PlantedBug.SkipsBarrier, 1, DiaryJudge.IsNeverStale)]
    [InlineData(PlantedBug.CopyOutlivesErase, 1, DiaryJudge.IsNeverStale)]
    [InlineData(PlantedBug.CopyOutlivesRestore, 1, DiaryJudge.IsNeverStale)]
    [InlineData(PlantedBug.TrustsLocalLoad, 1, DiaryJudge.IsNeverStale)]
    public void The_judge_finds_a_bug_against_each_rule(
        PlantedBug bug, int firstSeed, params string[] promises)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Run(firstSeed, seeds: 60, bug));

        output.WriteLine(broken.Message[..300]);
        Assert.Contains(promises, promise => broken.Message.Contains(promise, StringComparison.Ordinal));
    }

    public void Dispose() => _instance.Dispose();

    private SimulationReport Run(long firstSeed, int seeds, PlantedBug bug) => Simulator.Run(
        () => new JudgedJournal(() => _judge!, bug),
        cluster =>
        {
            var copies = new RivalCopies(_instance);
            _judge = new DiaryJudge(cluster.Require, _instance.Payloads) { Seen = _seen };
            cluster.AddUsers(2, user => copies.RunAsync(
                user, home => new(home, user.Pick<SimulatedServer>([.. cluster.World.Servers]), _seen)
                {
                    SkipsBarrier = bug == PlantedBug.TrustsLocalLoad,
                }));
            cluster.AddUsers(1, copies.DeliverAsync);
            cluster.AddUsers(4, new DiaryUsers(cluster, _judge, copies).CallAsync);
            cluster.AddUsers(1, DiaryUsers.OperateAsync);
            cluster.AddUsers(2, new ReplicaReaders(cluster, _judge, copies, bug).RunAsync);
        },
        new SimulationOptions { FirstSeed = firstSeed, Seeds = seeds, Workers = 1 });
}
