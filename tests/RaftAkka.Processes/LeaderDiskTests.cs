using RaftAkka.Client;
using RaftAkka.Processes.Support;
using RaftAkka.Protocol;

namespace RaftAkka.Processes;

/// <summary>
/// A leader whose disk is full or hangs, while its process and its network are well: another server leads, clients notice
/// nothing, and the operator is told which disk it is.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class LeaderDiskTests
{
    private static readonly Lazy<string?> Obstacle = new(SmallDisk.Obstacle);

    // More than a segment of the log has left, within a few writes.
    private static readonly string Value = new('x', 200_000);

    [SkippableFact]
    public async Task A_leader_with_a_full_disk_transfers_leadership()
    {
        Skip.If(Obstacle.Value is not null, Obstacle.Value);
        using var disk = SmallDisk.InMemory(megabytes: 32);
        using var cluster = await StartOnAsync(disk);
        await using var client = new TestClient(cluster.ClientFile);
        await LeadsAsync(client, "n1");

        disk.Fill();
        await AnotherLeadsAsync(client);
        await SaysAsync(cluster, "n1: It cannot write: the disk of ");

        disk.Free();
        await LeadsAgainAsync(client, "n1");
    }

    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task A_leader_with_a_hung_disk_transfers_leadership()
    {
        Skip.If(Obstacle.Value is not null, Obstacle.Value);
        using var disk = SmallDisk.InFile(megabytes: 64);
        using var cluster = await StartOnAsync(disk);
        await using var client = new TestClient(cluster.ClientFile);
        await LeadsAsync(client, "n1");

        using (disk.Freeze())
        {
            await AnotherLeadsAsync(client);
            await SaysAsync(cluster, "n1: Its disk is slow or hangs: ");
        }

        await LeadsAgainAsync(client, "n1");
    }

    private static Task<Cluster> StartOnAsync(SmallDisk disk) =>
        Cluster.StartThreeAsync("segment-bytes = 1 MiB", id => id == "n1" ? disk.Data : null, Timing.Default);

    private static async Task LeadsAsync(TestClient client, string server)
    {
        await client.SettledAsync();
        await new RaftAdminClient(client.Raft).SetPriorityAsync(new ServerId(server), 1, Patience.Limit);
        await LeadsAgainAsync(client, server);
    }

    private static Task<ClusterStatus> LeadsAgainAsync(TestClient client, string server) => Within.Eventually(
        $"{server} leads", () => client.Raft.StatusAsync(), status => status.HasQuorum && status.Leader == new ServerId(server));

    // Every write is acknowledged: the client finds the new leader within its call.
    private static Task<ClusterStatus> AnotherLeadsAsync(TestClient client) => Within.Eventually(
        "another server leads",
        async () =>
        {
            await client.Keys.PutAsync("key", Value);
            return await client.Raft.StatusAsync();
        },
        status => status.HasQuorum && status.Leader != new ServerId("n1"));

    private static Task<Ended> SaysAsync(Cluster cluster, string problem) => Within.Eventually(
        $"status says '{problem}'", () => EmbeddedTool.RunAsync("status", "--config", cluster.ClientFile),
        ended => ended.Out.Contains(problem, StringComparison.Ordinal));
}
