using System.Diagnostics;
using RaftAkka.Coordination.Tests.Nodes;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Coordination.Tests;

/// <summary>Akka's resolver, singleton and sharding in real processes. Two scenarios are tests; <c>Program</c> runs all.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class ClusterScenarios
{
    private static readonly ClusterSetup Recommended = new();
    private static readonly ClusterSetup WithLeaseMajority = new(Resolver: SplitResolver.LeaseMajority);
    private static readonly ClusterSetup WithoutResolver = new(IsEmbedded: false, Resolver: SplitResolver.None);

    internal static readonly OrderedDictionary<string, (Func<ClusterSetup, Task<string>> Run, ClusterSetup Setup)> All = new()
    {
        ["kill"] = (KillAsync, Recommended),
        ["kill-without-margin"] = (KillAsync, Recommended with { Hocon = "akka.cluster.down-removal-margin = 1ms" }),
        ["leave"] = (LeaveAsync, Recommended),
        ["pause"] = (PauseAsync, Recommended),
        ["split-3"] = (SplitAsync, Recommended),
        ["split-5"] = (SplitAsync, Recommended with { Nodes = 5 }),
        ["outage"] = (OutageAsync, Recommended with { IsEmbedded = false }),
        ["300-shards-split"] = (SplitAsync, Recommended with { Shards = 300 }),
        ["300-shards-leave"] = (LeaveAsync, Recommended with { Shards = 300 }),
        ["lease-majority-pause"] = (PauseWithLeaseMajorityAsync, WithLeaseMajority),
        ["lease-majority-split"] = (SplitAsync, WithLeaseMajority),
        ["even-split"] = (SplitEvenlyAsync, WithLeaseMajority with { Nodes = 4, IsEmbedded = false }),
        ["minority-wins"] = (CutOffMajorityAsync, WithLeaseMajority with { IsEmbedded = false }),
        ["split-brain"] = (SplitBrainAsync, WithoutResolver),
        ["no-lease"] = (SplitBrainWithoutLeasesAsync, WithoutResolver with { HasLeases = false }),
    };

    [Fact]
    public Task A_split_leaves_one_side_one_singleton_and_one_owner_per_shard() => SplitAsync(WithLeaseMajority);

    [Fact]
    public Task In_the_recommended_setup_a_node_that_was_downed_during_a_pause_ends() => PauseAsync(Recommended);

    private static Task<string> SplitAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, cluster =>
    {
        cluster.Split(cluster.Nodes[..(setup.Nodes / 2)]);

        return AssertOnlySurvivorsAsync(setup, cluster, cluster.Nodes[(setup.Nodes / 2)..]);
    });

    // Both sides reach the servers, and race for the resolver's lease.
    private static Task<string> SplitEvenlyAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        var (left, right) = (cluster.Nodes[..2], cluster.Nodes[2..]);

        cluster.Split(left);
        await cluster.WaitUntilAsync("a side ends", () => cluster.HaveEnded(left) || cluster.HaveEnded(right));

        await AssertOnlySurvivorsAsync(setup, cluster, cluster.HaveEnded(left) ? right : left);
    });

    private static Task<string> CutOffMajorityAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, cluster =>
    {
        cluster.Split(cluster.Nodes[..2]);
        cluster.CutFromServers(cluster.Nodes[..2]);

        return AssertOnlySurvivorsAsync(setup, cluster, cluster.Nodes[2..]);
    });

    // Both sides continue as clusters, and want the singleton and all shards.
    private static Task<string> SplitBrainAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        cluster.Split(cluster.Nodes[..1]);
        await cluster.WaitUntilAsync("the other side is refused the singleton's lease", () =>
            cluster.Nodes[1..].Any(node => cluster[node].HasLogged("Acquire lease result False")));

        cluster.CutFromServers(cluster.Nodes[..1]);
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);

        Assert.All(cluster.Nodes, node => Assert.True(cluster[node].IsRunning));
        AssertOneWriter(cluster.Effects);
    });

    // The control: without the lease, the same split runs everything twice, and the side effects show it.
    private static Task<string> SplitBrainWithoutLeasesAsync(ClusterSetup setup) =>
        ApplicationCluster.RunAsync(setup, async cluster =>
        {
            cluster.Split(cluster.Nodes[..1]);
            await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);
            await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[..1]);

            Assert.All(cluster.Resources, resource => Assert.True(SideEffect.Conflicts(cluster.WritesOf(resource)).Count() > 3));
        });

    private static Task<string> OutageAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        cluster.CutFromServers(cluster.Nodes);
        await cluster.WaitUntilAsync("all writers stop", () =>
            Stopwatch.GetElapsedTime(cluster.Effects.Max(write => write.At)).TotalSeconds > 2);

        cluster.CutFromServers(cluster.Nodes, isCut: false);
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes);

        AssertOneWriter(cluster.Effects);
    });

    private static Task<string> PauseAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        await PauseFirstNodeAsync(setup, cluster);

        await cluster.WaitUntilEndedAsync(cluster.Nodes[..1]);

        Assert.All(cluster.Nodes[1..], node => Assert.True(cluster[node].IsRunning));

        // An actor that wakes up writes before Akka stops it, but its lease already says no.
        AssertOneWriter(cluster.Effects.Where(write => write.WasHeld));
    });

    // The control, and the reason for recommending keep-majority. The leases still keep the singletons apart.
    private static Task<string> PauseWithLeaseMajorityAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        var paused = cluster[cluster.Nodes[0]];
        await PauseFirstNodeAsync(
            setup, cluster, until: () => cluster.Nodes[1..].Any(node => cluster[node].HasLogged("SBR released lease")));

        await cluster.WaitUntilAsync("the paused node downs the others", () => paused.HasLogged("SBR acquired lease"));
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);

        Assert.All(cluster.Nodes, node => Assert.True(cluster[node].IsRunning));
        Assert.True(paused.HasLogged("Prefer keep-majority"));
        AssertOneWriter(cluster.Effects.Where(write => write.WasHeld));
    });

    // The pause lasts until the others have taken over, and with Akka's default timings for three minutes.
    private static async Task PauseFirstNodeAsync(ClusterSetup setup, ApplicationCluster cluster, Func<bool>? until = null)
    {
        var (since, minutes) = (Stopwatch.GetTimestamp(), setup.HasDefaultTimings ? 3 : 0);
        cluster[cluster.Nodes[0]].Signal(Signals.Stop);
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);
        await cluster.WaitUntilAsync(
            "the pause is over", () => Stopwatch.GetElapsedTime(since).TotalMinutes >= minutes && until?.Invoke() != false);
        cluster[cluster.Nodes[0]].Signal(Signals.Continue);
    }

    private static Task<string> KillAsync(ClusterSetup setup) => SignalAsync(setup, Signals.Kill);

    private static Task<string> LeaveAsync(ClusterSetup setup) => SignalAsync(setup, Signals.Terminate);

    private static Task<string> SignalAsync(ClusterSetup setup, int signal) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        cluster[cluster.Nodes[0]].Signal(signal);

        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);
        AssertOneWriter(cluster.Effects);
    });

    private static async Task AssertOnlySurvivorsAsync(ClusterSetup setup, ApplicationCluster cluster, int[] survivors)
    {
        await cluster.WaitUntilAllRunOnAsync(survivors);
        await cluster.WaitUntilEndedAsync([.. cluster.Nodes.Except(survivors)]);

        Assert.All(survivors, node => Assert.True(cluster[node].IsRunning));
        if (setup.Resolver == SplitResolver.LeaseMajority)
            Assert.Contains(Assert.Single(cluster.WritesOf(ApplicationNode.Resolver).Select(write => write.Node).Distinct()), survivors);
        AssertOneWriter(cluster.Effects);
    }

    private static void AssertOneWriter(IEnumerable<SideEffect> effects)
    {
        Assert.DoesNotContain(effects, write => write.Token == 0);
        if (SideEffect.Conflicts(effects).FirstOrDefault() is { } conflict) Assert.Fail($"Two writers: {conflict}");
    }
}
