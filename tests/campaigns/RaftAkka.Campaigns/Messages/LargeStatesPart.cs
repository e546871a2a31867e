using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing;

namespace RaftAkka.Campaigns.Messages;

/// <summary>Wakes more large aggregates at once than the heaps can hold. That may only be slow.</summary>
internal sealed class LargeStatesPart(MessageCluster cluster)
{
    /// <summary>384 MiB.</summary>
    public const string HeapLimit = "DOTNET_GCHeapHardLimit=0x18000000";

    private const int Release = 3;
    private const int Archives = 500;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public async Task<string[]> RunAsync()
    {
        await cluster.StartAsync(Release, MessageCluster.All);
        await MeasureAsync("filling them", () => Parallel.ForAsync(
            0, Archives, new ParallelOptions { MaxDegreeOfParallelism = 3 },
            async (id, _) => await cluster.PostAsync($"archives/{id}")));

        await MeasureAsync("a message to each", async () =>
        {
            await cluster.PostAsync($"couriers/first/archives?count={Archives}");
            await AwaitRepliesAsync("first");
        });

        var lengths = Array.Empty<int>();
        await MeasureAsync("a query of each", async () => lengths = await Task.WhenAll(
            Enumerable.Range(0, Archives).Select(id => cluster.GetAsync<int>($"archives/{id}"))));

        // The messages are durable, so the new processes meet them without any call.
        await cluster.PostAsync($"couriers/second/archives?count={Archives}");
        string[] losses = [.. cluster.Losses];
        cluster.KillAll();
        await MeasureAsync("a restart with a pending message to each", async () =>
        {
            await cluster.StartAsync(Release, MessageCluster.All);
            await AwaitRepliesAsync("second");
        });
        return lengths.All(length => length == 1_000_000) ? losses : [.. losses, "a query got a wrong state"];
    }

    private Task<CourierState> AwaitRepliesAsync(string courier) => Within.Eventually(
        "each archive has replied once", () => cluster.GetAsync<CourierState>($"couriers/{courier}"),
        state => state.Taken == Archives, Patience);

    private async Task MeasureAsync(string name, Func<Task> step)
    {
        var began = DeployClock.Now;
        await step();
        var seconds = (DeployClock.Now - began).TotalSeconds;
        MessageCluster.Say($"{name}: {seconds:0.0} s; peak memory so far: {cluster.PeakMemory}");
    }
}
