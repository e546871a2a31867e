using RaftAkka.Client;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>A disk that fails: nothing is acknowledged any more, and the node stops and says why.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class DiskFailureTests
{
    // After the operations of the start, so that the node becomes ready and acknowledges some writes first.
    private const int FirstFailure = 40;

    [SkippableFact]
    public async Task A_failed_fsync_stops_the_node_and_the_write_is_not_acknowledged()
    {
        Skip.IfNot(await CanTraceAsync(), "strace is missing, or may not trace here; it makes the disk fail");
        using var server = new OneServer();
        using var folder = new TempFolder();
        using var node = RunningTool.StartProgram(
            "strace", "-f", "-qq", "--seccomp-bpf", "-o", folder["trace"], "-e", "trace=fdatasync",
            "-e", $"inject=fdatasync:error=EIO:when={FirstFailure}+", Built.Executable, "node", server.NodeFile);
        await node.SaysAsync("raft node n1 is ready");
        await using var client = new TestClient(server.ClientFile);

        var end = node.EndedAsync();
        var acknowledged = await WriteUntilItFailsAsync(client, end);
        var ended = await end;

        Assert.InRange(acknowledged, 1, FirstFailure);
        Assert.Equal(1, ended.Status);
        Assert.Contains("the log could not be written: fdatasync", ended.Error, StringComparison.Ordinal);
        Assert.Contains("(errno 5)", ended.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", ended.Error, StringComparison.Ordinal);
        await AssertKeptAsync(server, acknowledged);
    }

    // The kernel sends SIGXFSZ, which would end the process without a message.
    [FactOn(Systems.Unix)]
    public async Task A_limit_on_file_sizes_is_reported_and_does_not_kill_the_process()
    {
        using var server = new OneServer();

        // .NET itself reserves a large file for its code, unless it is told not to.
        using var node = RunningTool.StartProgram(
            "sh", "-c", "ulimit -f 512; DOTNET_EnableWriteXorExecute=0 exec \"$0\" node \"$1\"", Built.Executable, server.NodeFile);
        var ended = await node.EndedAsync();

        Assert.Equal(1, ended.Status);
        Assert.Contains("(errno 27)", ended.Error, StringComparison.Ordinal);
        Assert.Contains("LimitFSIZE", ended.Error, StringComparison.Ordinal);
    }

    private static async Task<int> WriteUntilItFailsAsync(TestClient client, Task nodeEnded)
    {
        for (var number = 0; ; number++)
        {
            try
            {
                // A slow write is no failure. Once the node has ended, only its last answer can still arrive.
                var put = client.Keys.PutAsync($"key {number}", "value");
                await Task.WhenAny(put, nodeEnded);
                await put.WaitAsync(TimeSpan.FromSeconds(1));
            }
            catch (Exception failure) when (failure is OutcomeUnknownException or TimeoutException)
            {
                return number;
            }
        }
    }

    private static async Task AssertKeptAsync(OneServer server, int acknowledged)
    {
        using var node = await server.StartAsync();
        await using var client = new TestClient(server.ClientFile);
        for (var number = 0; number < acknowledged; number++)
            Assert.NotNull(await client.Keys.GetAsync($"key {number}"));
    }

    internal static async Task<bool> CanTraceAsync()
    {
        try
        {
            using var strace = RunningTool.StartProgram("strace", "-qq", "-o", "/dev/null", "true");
            return (await strace.EndedAsync()).Status == 0;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return false;
        }
    }
}
