using RaftAkka.KeyValue;

namespace RaftAkka.Compatibility;

/// <summary>A cluster with a founding id, which later builds must not replace.</summary>
internal static class Founding
{
    public static async Task PlayAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0 };
        cluster.Start("n1");
        await new KeyValueClient(cluster.Client).PutAsync("key", "value");
        await FoundingIdAsync(cluster);
        await Scenario.SnapshotAsync(cluster);
    }

    public static async Task<ClientView> ReadAsync(LoopbackCluster cluster) =>
        new() { ["founding id"] = [await FoundingIdAsync(cluster)] };

    private static async Task<string> FoundingIdAsync(LoopbackCluster cluster)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (true)
        {
            var status = await cluster.Client.StatusAsync(cancellationToken: deadline.Token);
            if (status.FoundingId is { } id) return id;
        }
    }
}
