using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>A running cluster becomes a file, and the file a cluster.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.LongRun)]
public sealed class BackupTests
{
    [Fact]
    public async Task A_restored_cluster_has_every_write_acknowledged_before_the_backup()
    {
        using var folder = new TempFolder();
        using var old = await Cluster.StartThreeAsync();
        await using var client = new TestClient(old.ClientFile);
        for (var number = 0; number < 100; number++)   // Several chunks of a snapshot.
            await client.Keys.PutAsync($"key {number}", $"{number} {new string('x', 5_000)}");

        // Writes continue while the backup is made.
        var recorder = new Recorder(client.Keys);
        Ended backup = null!;
        await recorder.DuringAsync(async () =>
        {
            await recorder.MoreAcknowledgedAsync(20);
            await client.Keys.PutAsync("last before", "1");
            backup = await EmbeddedTool.RunAsync("backup", folder["b"], "--config", old.ClientFile);
            await recorder.MoreAcknowledgedAsync(20);
        });
        Assert.Equal((0, ""), (backup.Status, backup.Out));
        Assert.Equal(["b"], Directory.EnumerateFileSystemEntries(folder["."]).Select(Path.GetFileName));
        Assert.Equal(1, (await EmbeddedTool.RunAsync("backup", folder["b"], "--config", old.ClientFile)).Status);

        using var again = await Cluster.RestoredAsync(folder["b"], "demo-2");
        await using var other = new TestClient(again.ClientFile);
        Assert.Equal("1", (await other.Keys.GetAsync("last before"))?.ValueText);
        for (var number = 0; number < 100; number++)
        {
            var value = (await other.Keys.GetAsync($"key {number}"))?.ValueText;
            Assert.StartsWith($"{number} ", value, StringComparison.Ordinal);
        }

        var lost = await client.Keys.PutAsync("lost", "");
        Assert.True((await other.Keys.PutAsync("after", "2")).ModRevision > lost.ModRevision);
        Assert.Equal(1, (await other.Keys.GetAsync("key 0"))?.ModRevision);

        // The restored cluster is durable: every server has the data after a restart.
        foreach (var id in again.Ids)
        {
            await again.KillAsync(id);
            await again.StartAsync(id);
        }

        Assert.Equal("2", (await other.Keys.GetAsync("after"))?.ValueText);
        Assert.Null(await client.Keys.GetAsync("after"));
        await again.StopAsync("n1");
        Assert.Equal(0, (await EmbeddedTool.RunAsync("inspect", again.DataOf("n1"))).Status);
        Assert.Equal(3, (await RunningTool.RunAsync("inspect", again.DataOf("n2"))).Status);
    }
}
