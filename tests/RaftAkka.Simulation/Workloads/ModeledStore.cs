using RaftAkka.KeyValue;
using RaftAkka.Testing.Model;
using RaftAkka.TestKit;
using RaftAkka.TestKit.Checks;
using RaftAkka.TestKit.Users;

namespace RaftAkka.Simulation.Workloads;

/// <summary>
/// Random transactions, leases, compactions, ranges and watches, with the reference model beside the machine. The model follows the
/// log and says what each answer has to be. The judge checks that the log's order fits the times of the calls.
/// </summary>
internal sealed class ModeledStore(SimulatedCluster<KeyValueMachine> cluster)
{
    public const string MatchesModel = "the store matches its model";
    public const string WatchGuarantees = "a watch keeps its guarantees";

    private static readonly TimeSpan CatchUpTimeout = TimeSpan.FromMinutes(2);

    private readonly ModelCheck _check = new();
    private readonly List<long> _compactedAtStep = [0];

    // In half of the seeds, clients of etcd join at some revision, and snapshots change their format.
    private readonly long _etcdFrom = new Dice(cluster.World.Settings.Seed).Fork("etcd")
        .Pick([0, 10, 50, long.MaxValue, long.MaxValue, long.MaxValue]);

    private TimeSpan _tickedAt;

    private StoreModel Model => _check.Model;

    public static void SetUp(UserWorkload workload)
    {
        var cluster = new SimulatedCluster<KeyValueMachine>(workload);
        var store = new ModeledStore(cluster);
        var holders = new LeaseHolders(cluster, store.Model);
        cluster.World.Machines.FirstApplied += store.Compare;
        cluster.World.Machines.FirstApplied += (_, _, _) => holders.Check();
        cluster.AddUsers(5, store.CallAsync);
        cluster.AddUsers(3, store.WatchAsync);
        cluster.AddUsers(1, holders.HoldAsync);

        var disaster = new Disaster(cluster.World);
        cluster.World.Machines.FirstApplied += (server, _, _) => disaster.OnApplied(cluster.World[server]);
        workload.AtEnd.Add(SmallHeaps.LimitFits, _ => SmallHeaps.LimitSettles(cluster.World, store.Model));
        workload.AtEnd.Add(Disaster.TokensNeverRepeat, _ => disaster.Strike(seen: store.Model.Revision));
    }

    private void Compare(ServerId server, MachineStep step, ReadOnlyMemory<byte> result)
    {
        var machine = cluster.World[server].Machine;

        // No server has applied the last tick before the first one did. A clock may run a fifth too fast.
        var now = cluster.World.Loop.Now;
        if (step.Tick is not null) _tickedAt = now;
        _check.SinceTickMax = step.Tick is null ? ((cluster.World[server].Host?.Now ?? now) - _tickedAt) * 1.2 : default;
        Report(
            MatchesModel,
            step.Tick is { } elapsed ? _check.Ticked(elapsed, machine)
            : step.Command.IsFromLeader ? _check.Led(step.Command.Body.Span, machine)
            : _check.Applied(step.Command.Body.Span, result, machine));
        _compactedAtStep.Add(Model.CompactedRevision);

        // Tail and lists get room for a few changes, or for none.
        while (machine is MachineDecorator decorator) machine = decorator.Inner;
        StoreMemory.Limit((KeyValueMachine)machine, Model.Revision / 16 % 4 * 1_000);
    }

    private async Task CallAsync(SimulatedUser user)
    {
        var requests = new RandomRequests(user.Random);
        if (user.Random.Next(5) > 0)
        {
            var isEtcd = Model.Revision >= _etcdFrom && user.Random.Next(3) == 0;
            await user.Client.ExecuteAsync(isEtcd ? requests.EtcdCommand(Model.Revision) : requests.Command(Model.Revision));
            return;
        }

        var query = requests.Query() with { Revision = user.Pick(0, Math.Max(0, Model.Revision - user.Random.Next(10))) };
        try
        {
            var answer = await new KeyValueClient(user.Client).RangeAsync(query);
            Report(MatchesModel, _check.Answered(query, answer, countsFiltered: true));
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.Compacted)
        {
            cluster.Require(MatchesModel, query.Revision > 0 && query.Revision < Model.EarliestRevision, refused.Message);
        }
    }

    // One watcher for the whole seed. It is slow at times, ends and resumes its watch, and has to catch up at the end.
    private async Task WatchAsync(SimulatedUser user)
    {
        var client = new WatchingClient(user.Client);
        var store = new KeyValueClient(client).WithReads(user.Pick(ReadConsistency.Linearizable, ReadConsistency.Stale));
        var query = new RandomRequests(user.Random).Watch(from: 1);
        var check = new WatchCheck(Model, query);
        long? healed = null;
        while (check.Broken is null && (!user.Stopping.IsCancellationRequested || check.IsBehind()))
        {
            if (cluster.World.HasHealed && user.Clock.GetElapsedTime(healed ??= user.Clock.GetTimestamp()) > CatchUpTimeout)
            {
                Report(WatchGuarantees, $"the watch of {user.Name} never gets the changes after revision {check.Last}");
                return;
            }

            using var end = new CancellationTokenSource(TimeSpan.FromSeconds(user.Pick(0.1, 1, 3)), user.Clock);
            client.IsRunning = false;
            try
            {
                await foreach (var revision in store.WatchAsync(query with { From = check.Last + 1 }, end.Token))
                {
                    check.Received(revision);
                    if (check.Broken is not null) break;
                    if (user.Random.Next(10) == 0) await user.DelayAsync(TimeSpan.FromMilliseconds(user.Random.Next(300)));
                }
            }
            catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.Compacted)
            {
                // By etcd's rules, no watch begins before a client's compaction, whatever its keys.
                var restored = _compactedAtStep[(int)cluster.World.Machines.LatestRestored];
                check.Compacted(Model.CompactedRevision, Math.Max(restored, client.IsRunning ? 0 : Model.CompactedAt - 1));
            }
            catch (OperationCanceledException) when (end.IsCancellationRequested)
            {
                // The next watch resumes after the last revision.
            }
        }

        cluster.Require(WatchGuarantees, check.Broken is null, $"the watch of {user.Name} is {check.Broken}");
    }

    private void Report(string promise, string? difference) => cluster.Require(promise, difference is null, difference ?? "");
}
