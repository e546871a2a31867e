using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class FullStoreTests
{
    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task A_small_heap_refuses_data_by_default_and_ends_the_server_if_the_limit_is_too_high()
    {
        Skip.If(OperatingSystem.IsWindows(), "the test limits the heap with the program env");
        using var server = new OneServer();
        using var node = RunningTool.StartProgram(
            "env", "DOTNET_GCHeapHardLimit=0x10000000", Built.Executable, "node", server.NodeFile);
        await node.SaysAsync("is ready");
        await using var client = new TestClient(server.ClientFile);
        using var end = new CancellationTokenSource();

        var refused = await Assert.ThrowsAsync<KeyValueRefusedException>(() => FillAsync(client, end.Token));
        Assert.Equal(KeyValueRefusal.StoreFull, refused.Reason);
        Assert.Equal(42 << 20, (await client.Keys.QuotaAsync(null, end.Token))?.Limit);
        await node.ComplainsAsync("refuses new data at 42 MiB");

        await client.Keys.ConfigureAsync(new() { StoreBytesMax = 1L << 40 });
        var filling = FillAsync(client, end.Token);
        var ended = await node.EndedAsync();
        await end.CancelAsync();
        await Assert.ThrowsAnyAsync<Exception>(() => filling);
        Assert.Equal(1, ended.Status);
        Assert.Contains("has run out of memory", ended.Error, StringComparison.Ordinal);
    }

    private static async Task FillAsync(TestClient client, CancellationToken end)
    {
        var value = new string('x', 500_000);
        for (var key = 0; key < 1_000; key++)
            await client.Keys.PutAsync($"{key}", value, cancellationToken: end);
    }
}
