using System.Globalization;
using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.TestKit;
using RaftAkka.Typed;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Aggregates.Simulated;

/// <summary>
/// The real engine and caller, as two rival copies, under all faults of the journal's servers.
/// </summary>
public sealed class AggregateSimulationTests(ITestOutputHelper output) : IDisposable
{
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "simulated",
        new TypedValueOptions(typeof(Diary).Assembly)
        {
            Includes = type => type.Namespace == typeof(Diary).Namespace,
        }.ToSetup().And(BootstrapSetup.Create().WithConfig("akka.loglevel = OFF")));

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
            nameof(CommandAlreadyStored), nameof(StoreSnapshot),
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
    [InlineData(PlantedBug.IgnoresRevisions, 8, DiaryJudge.IsTransaction, DiaryJudge.KeepsOrder)]
    public void The_judge_finds_a_bug_against_each_rule(
        PlantedBug bug, int firstSeed, params string[] promises)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Run(firstSeed, seeds: 60, bug));

        output.WriteLine(broken.Message[..300]);
        Assert.Contains(promises, promise => broken.Message.Contains(promise, StringComparison.Ordinal));
    }

    public void Dispose() => _system.Dispose();

    private SimulationReport Run(long firstSeed, int seeds, PlantedBug bug) => Simulator.Run(
        () => new JudgedJournal(() => _judge!, bug),
        cluster =>
        {
            var payloads = new Payloads(_system, null);
            var copies = new RivalCopies(_system, payloads);
            _judge = new DiaryJudge(cluster.Require, payloads) { Seen = _seen };
            cluster.AddUsers(2, copies.RunAsync);
            cluster.AddUsers(1, copies.DeliverAsync);
            cluster.AddUsers(4, new DiaryUsers(cluster, _judge, copies).CallAsync);
            cluster.AddUsers(1, DiaryUsers.OperateAsync);
        },
        new SimulationOptions { FirstSeed = firstSeed, Seeds = seeds, Workers = 1 });
}
