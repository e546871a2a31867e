using System.Diagnostics;
using RaftAkka.Coordination.Tests.Nodes;

namespace RaftAkka.Coordination.Tests;

/// <summary>Akka's resolver, singleton and sharding in real processes. One scenario is a test; <c>Program</c> runs all.</summary>
public sealed class ClusterScenarios
{
    internal static readonly OrderedDictionary<string, Func<Task<string>>> All = new()
    {
        ["split-3"] = () => SplitAsync(new(Nodes: 3, IsEmbedded: true)),
        ["split-5"] = () => SplitAsync(new(Nodes: 5, IsEmbedded: true)),
        ["even-split"] = SplitEvenlyAsync,
        ["minority-wins"] = CutOffMajorityAsync,
        ["split-brain"] = SplitBrainAsync,
        ["no-lease"] = SplitBrainWithoutLeasesAsync,
        ["outage"] = OutageAsync,
        ["pause"] = PauseAsync,
        ["kill"] = () => SignalAsync(new(Nodes: 3, IsEmbedded: true), "KILL"),
        ["leave"] = () => SignalAsync(new(Nodes: 3, IsEmbedded: true), "TERM"),
        ["300-shards-split"] = () => SplitAsync(new(Nodes: 3, IsEmbedded: true, Shards: 300)),
        ["300-shards-leave"] = () => SignalAsync(new(Nodes: 3, IsEmbedded: true, Shards: 300), "TERM"),
    };

    [Fact]
    public Task A_split_leaves_one_side_one_singleton_and_one_owner_per_shard() => SplitAsync(new(Nodes: 3, IsEmbedded: true));

    private static Task<string> SplitAsync(ClusterSetup setup) => ApplicationCluster.RunAsync(setup, cluster =>
    {
        cluster.Split(cluster.Nodes[..(setup.Nodes / 2)]);

        return AssertOnlySurvivorsAsync(cluster, cluster.Nodes[(setup.Nodes / 2)..]);
    });

    // Both sides reach the servers, and race for the resolver's lease.
    private static Task<string> SplitEvenlyAsync() => ApplicationCluster.RunAsync(new(Nodes: 4), async cluster =>
    {
        var (left, right) = (cluster.Nodes[..2], cluster.Nodes[2..]);

        cluster.Split(left);
        await Within.Eventually("a side ends", () => cluster.HaveEnded(left) || cluster.HaveEnded(right));

        await AssertOnlySurvivorsAsync(cluster, cluster.HaveEnded(left) ? right : left);
    });

    private static Task<string> CutOffMajorityAsync() => ApplicationCluster.RunAsync(new(Nodes: 3), cluster =>
    {
        cluster.Split(cluster.Nodes[..2]);
        cluster.CutFromServers(cluster.Nodes[..2]);

        return AssertOnlySurvivorsAsync(cluster, cluster.Nodes[2..]);
    });

    // Both sides continue as clusters, and want the singleton and all shards.
    private static Task<string> SplitBrainAsync() => ApplicationCluster.RunAsync(new(Nodes: 3, HasResolver: false), async cluster =>
    {
        cluster.Split(cluster.Nodes[..1]);
        await Within.Eventually("the other side is refused the singleton's lease", () =>
            cluster.Nodes[1..].Any(node => cluster[node].HasLogged("Acquire lease result False")));

        cluster.CutFromServers(cluster.Nodes[..1]);
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);

        Assert.All(cluster.Nodes, node => Assert.True(cluster[node].IsRunning));
        AssertOneWriter(cluster.Effects);
    });

    // The control: without the lease, the same split runs everything twice, and the side effects show it.
    private static Task<string> SplitBrainWithoutLeasesAsync() =>
        ApplicationCluster.RunAsync(new(Nodes: 3, HasResolver: false, HasLeases: false), async cluster =>
        {
            cluster.Split(cluster.Nodes[..1]);
            await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);
            await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[..1]);

            Assert.All(cluster.Resources, resource => Assert.True(SideEffect.Conflicts(cluster.WritesOf(resource)).Count() > 3));
        });

    private static Task<string> OutageAsync() => ApplicationCluster.RunAsync(new(Nodes: 3), async cluster =>
    {
        cluster.CutFromServers(cluster.Nodes);
        await Within.Eventually("all writers stop", () =>
            Stopwatch.GetElapsedTime(cluster.Effects.Max(write => write.At)).TotalSeconds > 2);

        cluster.CutFromServers(cluster.Nodes, isCut: false);
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes);

        AssertOneWriter(cluster.Effects);
    });

    private static Task<string> PauseAsync() => ApplicationCluster.RunAsync(new(Nodes: 3, IsEmbedded: true), async cluster =>
    {
        cluster[cluster.Nodes[0]].Signal("STOP");
        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);

        cluster[cluster.Nodes[0]].Signal("CONT");
        await cluster.WaitUntilEndedAsync(cluster.Nodes[..1]);

        // An actor that wakes up writes before Akka stops it, but its lease already says no.
        AssertOneWriter(cluster.Effects.Where(write => write.WasHeld));
    });

    private static Task<string> SignalAsync(ClusterSetup setup, string signal) => ApplicationCluster.RunAsync(setup, async cluster =>
    {
        cluster[cluster.Nodes[0]].Signal(signal);

        await cluster.WaitUntilAllRunOnAsync(cluster.Nodes[1..]);
        AssertOneWriter(cluster.Effects);
    });

    private static async Task AssertOnlySurvivorsAsync(ApplicationCluster cluster, int[] survivors)
    {
        await cluster.WaitUntilAllRunOnAsync(survivors);
        await cluster.WaitUntilEndedAsync([.. cluster.Nodes.Except(survivors)]);

        Assert.All(survivors, node => Assert.True(cluster[node].IsRunning));
        Assert.Contains(Assert.Single(cluster.WritesOf(ApplicationNode.Resolver).Select(write => write.Node).Distinct()), survivors);
        AssertOneWriter(cluster.Effects);
    }

    private static void AssertOneWriter(IEnumerable<SideEffect> effects)
    {
        Assert.DoesNotContain(effects, write => write.Token == 0);
        if (SideEffect.Conflicts(effects).FirstOrDefault() is { } conflict) Assert.Fail($"Two writers: {conflict}");
    }
}
