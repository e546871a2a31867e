using Akka.Actor;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.TestKit;
using Xunit.Abstractions;

namespace RaftAkka.Cluster.Tests.Together;

/// <summary>
/// Rejections, snapshots, moves, deletes, erases, reminders, emitted events and restores at the same time,
/// under all faults. After each command, the state must keep its invariants and match a plain model.
/// </summary>
public sealed class FeaturesTogetherTests(ITestOutputHelper output) : IDisposable
{
    private readonly ExtendedActorSystem _system = TimerlessSystem.Create(
        "simulated", "akka { loglevel = OFF, stdout-loglevel = OFF }");

    // A model holds its whole cluster, so only the counts of earlier seeds are kept.
    private readonly List<Dictionary<string, int>> _counts = [];
    private JournalModel? _model;

    [Fact]
    public void No_acknowledged_event_is_lost_where_features_meet()
    {
        var seeds = Sweep.Of(whole: 1000, part: 6);

        var report = Run(seeds, PlantedFault.None);

        var seen = _counts.SelectMany(counts => counts)
            .AggregateBy(pair => pair.Key, 0, (sum, pair) => sum + pair.Value).ToDictionary();
        output.WriteLine($"{report}; {string.Join(", ", seen)}");
        string[] wanted =
        [
            "rejection", "restore", "emit", "reminder", nameof(WriterConflict), nameof(HistoryLost),
            nameof(EraseId), nameof(DeleteEvents), nameof(StoreSnapshot), nameof(RemoveSnapshots),
        ];
        Assert.Empty(wanted.Except(seen.Keys));
    }

    [Fact]
    public void Commands_are_stored_once_where_features_meet()
    {
        Run(Sweep.Of(whole: 200, part: 2), PlantedFault.None, usesIds: true);

        Assert.Contains(nameof(CommandAlreadyStored), _counts.SelectMany(counts => counts.Keys));
    }

    [Theory]
    [InlineData(PlantedFault.KeepsOldRules, JournalModel.Recovers)]
    [InlineData(PlantedFault.IgnoresLosses, JournalModel.Recovers)]
    [InlineData(PlantedFault.DropsReminders, JournalModel.KeepsReminders)]
    public void The_simulator_catches_a_planted_fault(PlantedFault fault, string promise)
    {
        var broken = Assert.Throws<BrokenPromiseException>(() => Run(40, fault));

        output.WriteLine(broken.Message[..300]);
        Assert.Contains(promise, broken.Message, StringComparison.Ordinal);
    }

    public void Dispose() => _system.Dispose();

    private SimulationReport Run(int seeds, PlantedFault fault, bool usesIds = false) => Simulator.Run(
        () => new RestorableJournal(() => _model!, fault),
        cluster =>
        {
            _model = new JournalModel(cluster.Require);
            _counts.Add(_model.Seen);
            var users = new JournalUsers((ExtendedActorSystem)_system, cluster, _model)
            {
                UsesCommandIds = usesIds,
            };
            cluster.AddUsers(4, users.RunActorAsync);
            cluster.AddUsers(1, JournalUsers.OperateAsync);
            cluster.AddUsers(1, users.ProjectAsync);
            cluster.AddUsers(1, users.DeliverAsync);
        },
        new SimulationOptions { Seeds = seeds, Workers = 1 });
}
