using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;

namespace RaftAkka.Compatibility;

/// <summary>What happens to a cluster before its data becomes a fixture.</summary>
internal sealed record Scenario(string Name, Func<LoopbackCluster, Task> Play)
{
    public static IReadOnlyList<Scenario> OfEveryRelease { get; } =
    [
        new("log", LogAloneAsync),
        new("snapshot", SnapshotAndLogAsync),
        new("members", MembershipChangesAsync),
        new("sessions", SessionsAsync),
    ];

    public Func<IStateMachine> Machine { get; init; } = () => new KeyValueMachine();

    public Func<LoopbackCluster, Task<ClientView>> Read { get; init; } =
        cluster => Release.ReadStoreAsync(cluster.Client);

    /// <summary>Writes the export of a journal to a path. Null if the fixture has no export.</summary>
    public Func<LoopbackCluster, string, Task>? Export { get; init; }

    /// <summary>The only release that accepts its commands. Null if all later ones do.</summary>
    public string? OnlyRelease { get; init; }

    /// <summary>Sends each kind of command that the first release has, with each outcome.</summary>
    public static async Task WriteKeysAsync(RaftClient client, string round)
    {
        var store = new KeyValueClient(client);
        await store.PutAsync("round", round);
        await store.PutAsync($"{round}/empty", "");
        await store.PutAsync($"{round}/größe/名前", "€ 5");
        await store.PutAsync(new byte[] { 0, 255, (byte)round[0] }, new byte[] { 255, 0, 128 });
        await store.PutAsync($"{round}/".PadRight(1024, 'k'), new string('v', 40_000));

        await store.PutAsync($"{round}/deleted", "soon");
        await store.PutAsync($"{round}/again", "first");
        await store.DeleteAsync($"{round}/deleted");
        await store.DeleteAsync($"{round}/again");
        await store.DeleteAsync($"{round}/absent");
        var again = await store.PutAsync($"{round}/again", "second");

        await store.CompareAndSwapAsync($"{round}/again", again.ModRevision, "third");
        await store.CompareAndSwapAsync($"{round}/again", again.ModRevision, "refused");
        await store.CompareAndSwapAsync($"{round}/swapped", expected: null, "new");
        await store.CompareAndSwapAsync($"{round}/swapped", expected: "new", "newer");
        await store.CompareAndSwapAsync($"{round}/swapped", expected: "new", "refused");
    }

    public static async Task SnapshotAsync(LoopbackCluster cluster)
    {
        await cluster.SettleAsync();
        foreach (var server in cluster.Servers)
            await cluster.Client.TakeSnapshotAsync(cluster.AddressOf(server));
    }

    public static async Task RestartAsync(LoopbackCluster cluster)
    {
        await cluster.StopAsync("n1");
        cluster.Start("n1");
    }

    private static async Task LogAloneAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SegmentBytes = 64 * 1024 * 1024 };   // The default.
        cluster.Start("n1");
        await WriteKeysAsync(cluster.Client, "a");
        await RestartAsync(cluster);
        await WriteKeysAsync(cluster.Client, "b");
    }

    private static async Task SnapshotAndLogAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0 };
        cluster.Start("n1");
        foreach (var round in new[] { "a", "b", "c" })
        {
            await WriteKeysAsync(cluster.Client, round);
            await SnapshotAsync(cluster);
        }

        await RestartAsync(cluster);
        await WriteKeysAsync(cluster.Client, "d");
    }

    // n3 and n4 start from a snapshot that the leader sent, and the later changes are in the logs.
    private static async Task MembershipChangesAsync(LoopbackCluster cluster)
    {
        cluster.Tune = settings => settings with { SnapshotKeepEntries = 0, SnapshotsKept = 1 };
        cluster.Start("n1", "n2");
        await WriteKeysAsync(cluster.Client, "a");
        await SnapshotAsync(cluster);

        var admin = new RaftAdminClient(cluster.Client);
        cluster.Join("n3");
        await admin.AddAsync(new ServerId("n3"), cluster.AddressOf("n3"));
        await admin.CaughtUpAsync(new ServerId("n3"));
        cluster.Join("n4");
        await admin.AddAsync(new ServerId("n4"), cluster.AddressOf("n4"), staysReplica: true);
        await admin.RemoveAsync(new ServerId("n2"));
        await cluster.StopAsync("n2");
        await WriteKeysAsync(cluster.Client, "b");
        await admin.SetPriorityAsync((await cluster.SettleAsync()).Leader, priority: 3);
    }

    // The result of each client's last command is not acknowledged, so the servers keep it.
    private static async Task SessionsAsync(LoopbackCluster cluster)
    {
        var (timeout, never) = (TimeSpan.FromSeconds(1), TimeSpan.FromMinutes(30));
        cluster.Tune = settings => settings with { SessionTimeout = timeout, ClientIdleTimeout = timeout };
        cluster.Start("n1");
        await new KeyValueClient(cluster.NewClient(keepAlive: never)).PutAsync("expired", "session");
        var end = DateTime.UtcNow + (3 * timeout);
        while (DateTime.UtcNow < end) await cluster.SettleAsync();

        cluster.Tune = settings => settings;
        await RestartAsync(cluster);
        await WriteKeysAsync(cluster.NewClient(keepAlive: never), "in-snapshot");
        await WriteKeysAsync(cluster.Client, "in-both");
        await SnapshotAsync(cluster);
        await WriteKeysAsync(cluster.Client, "in-both");
        await WriteKeysAsync(cluster.NewClient(keepAlive: never), "in-log");
        await using var stopping = cluster.NewClient(keepAlive: never);
        await WriteKeysAsync(stopping, "stopped");
    }
}
