using RaftAkka.Cluster.Aggregates;
using RaftAkka.Persistence.Storage;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>
/// One seed's instances, their faults, and their callers, which judge each visit. The first instance stays
/// healthy, and makes the calls. In a stormy seed the journal has faults, too, so only safety is judged.
/// </summary>
internal sealed class LogbookOffice
{
    private const string CountsOnce = "an acknowledged command takes effect once";
    private const string KeepsOrder = "a caller's commands keep their order";
    private const string IsPrompt = "a silent instance delays a call or a message by at most 2 s";
    private const string RunsOnce = "a pause repeats no handler that awaits";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SimulatedCluster<JournalMachine> _cluster;
    private readonly bool _isStormy;
    private readonly HashSet<string> _seen;
    private VirtualSharding? _sharding;
    private TimeSpan? _lastRemoval;
    private int _visits;
    private int _visitors;

    public LogbookOffice(SimulatedCluster<JournalMachine> cluster, bool isStormy, HashSet<string> seen)
    {
        (_cluster, _isStormy, _seen) = (cluster, isStormy, seen);
        cluster.AddUsers(1, RunInstancesAsync);
        cluster.AddUsers(4, VisitAsync);
    }

    private VirtualNode Healthy => _sharding!.Nodes[0];

    private async Task RunInstancesAsync(SimulatedUser user)
    {
        using var keepAlive = _isStormy ? null : CalmSeed.KeepConnections(user);
        var sharding = _sharding = new VirtualSharding(user.Clock, typeof(Logbook));
        for (var number = 0; number < 3; number++) sharding.Add(user.Client, user.Random);
        for (var shard = 0; shard < VirtualSharding.Shards; shard++)
            sharding.Place(shard, user.Pick(sharding.Nodes));
        while (!user.Stopping.IsCancellationRequested || _visitors > 0)
        {
            await user.DelayAsync(user.Random.NextDouble() * Second);
            if (sharding.Nodes[user.Random.Next(1, 3)] is not { IsClosed: false } victim) continue;

            if (user.Random.Next(4) == 0) await KillAsync(user, victim);
            else await PauseAsync(user, victim);
        }

        if (sharding.Nodes.Exists(node => node.StoodIn > 0)) _seen.Add("stand-in");
        sharding.Nodes.ForEach(node => node.Dispose());
        foreach (var node in sharding.Nodes) await node.Running;
    }

    private async Task PauseAsync(SimulatedUser user, VirtualNode victim)
    {
        _seen.Add("pause");
        victim.Clock.Pause();
        await user.DelayAsync(3 * user.Random.NextDouble() * Second);
        victim.Clock.Resume();
    }

    // Akka first forgets the homes of a removed member, and then places its shards.
    private async Task KillAsync(SimulatedUser user, VirtualNode victim)
    {
        _seen.Add("kill");
        var sharding = _sharding!;
        var shards =
            Enumerable.Range(0, VirtualSharding.Shards).Where(n => sharding.Homes[n] == victim).ToList();
        sharding.Kill(victim);
        await user.DelayAsync(2 * Second);
        _lastRemoval = user.Clock.GetElapsedTime(0);
        shards.ForEach(shard => sharding.Place(shard, home: null));
        await user.DelayAsync(Second / 2);
        shards.ForEach(
            shard => sharding.Place(shard, user.Pick(sharding.Nodes.FindAll(one => !one.IsClosed))));
    }

    private async Task VisitAsync(SimulatedUser user)
    {
        // The instances need a moment for their first claim.
        await user.DelayAsync((0.2 + (user.Random.NextDouble() / 5)) * Second, user.Stopping);
        if (_sharding is null || user.Stopping.IsCancellationRequested) return;

        _visitors++;
        try
        {
            var id = $"{_visits++}";
            await (user.Random.Next(4) switch
            {
                0 => CheckAsync(user, id),
                1 => ForwardAsync(user, id),
                _ => WriteAsync(user, id),
            });
        }
        catch (AggregateCallException) when (_isStormy)
        {
            // The journal's faults have outlasted the call.
        }
        finally
        {
            _visitors--;
        }
    }

    private async Task WriteAsync(SimulatedUser user, string id)
    {
        var (calls, start) = (new List<Task>(), user.Clock.GetElapsedTime(0));
        for (var line = 0; line < 6; line++)
        {
            calls.Add(TimeAsync(user, Healthy.ExecuteAsync(id, new Write($"{line}"))));
            await user.DelayAsync(user.Random.NextDouble() * Second / 5);
        }

        await Task.WhenAll(calls);
        var lines = await Healthy.ReadAsync(id);
        _cluster.Require(CountsOnce, string.Concat(lines.Order()) == "012345", string.Concat(lines));
        _cluster.Require(
            KeepsOrder, MayReorder(start) || string.Concat(lines) == "012345", string.Concat(lines));
    }

    private async Task CheckAsync(SimulatedUser user, string id)
    {
        var (service, runs, killsBefore) = (Guid.NewGuid(), 0, Kills());
        Logbook.Services[service] = _ =>
        {
            runs++;
            return user.DelayAsync(Second / 3);
        };
        var start = user.Clock.GetElapsedTime(0);
        var first = Healthy.ExecuteAsync(id, new WriteChecked(service, "0"));
        await user.DelayAsync(user.Random.NextDouble() * Second / 2);
        await Task.WhenAll(first, Healthy.ExecuteAsync(id, new Write("1")));

        _seen.Add("check");
        var lines = await Healthy.ReadAsync(id);
        _cluster.Require(CountsOnce, string.Concat(lines.Order()) == "01", string.Concat(lines));
        _cluster.Require(KeepsOrder, MayReorder(start) || lines[0] == "0", string.Concat(lines));
        _cluster.Require(RunsOnce, _isStormy || runs <= 1 + Kills() - killsBefore, $"it ran {runs} times");

        int Kills() => _sharding!.Nodes.Count(node => node.IsClosed);
    }

    private async Task ForwardAsync(SimulatedUser user, string id)
    {
        var interrupted = InterruptedClaims();
        await Healthy.ExecuteAsync(id, new Forward($"to-{id}", "0"));
        _seen.Add("message");
        if (_isStormy) return;

        await user.DelayAsync(2 * Second);

        // As Limits says, the claim of a paused instance may wait for the end of its pause.
        if (InterruptedClaims() > interrupted) await user.DelayAsync(2 * Second);
        var lines = await Healthy.ReadAsync($"to-{id}");
        _cluster.Require(IsPrompt, lines is ["0"], $"after 2 s, the recipient has {lines.Count} lines");

        int InterruptedClaims() =>
            _sharding!.Nodes.Where(node => !node.IsClosed).Sum(node => node.Journal.InterruptedClaims);
    }

    // An attempt that goes to a dead home just before Akka removes it is lost before any silence shows. Akka
    // then delivers the later ones first, as it does without stand-ins.
    private bool MayReorder(TimeSpan start) => _isStormy || _lastRemoval > start;

    private async Task TimeAsync(SimulatedUser user, Task call)
    {
        var start = user.Clock.GetTimestamp();
        await call;
        var wait = user.Clock.GetElapsedTime(start);
        _cluster.Require(IsPrompt, _isStormy || wait <= 2 * Second, $"a call has waited {wait}");
    }
}
