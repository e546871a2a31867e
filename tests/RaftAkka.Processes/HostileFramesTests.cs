using System.Globalization;
using System.Net.Sockets;
using RaftAkka.Processes.Support;
using RaftAkka.Testing.Network;

namespace RaftAkka.Processes;

/// <summary>
/// A process that reaches a server's port can neither stop the server nor exhaust its memory with Akka.Remote's own messages.
/// The server has 256 MB, so a leak would end it.
/// </summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class HostileFramesTests
{
    private const string Heap = "DOTNET_GCHeapHardLimit=0x10000000";

    internal static readonly (string Path, int Serializer, string Manifest)[] Messages =
    [
        ("/user/raft/server", AkkaFrames.Miscellaneous, "K"),
        ("/user/raft/log", AkkaFrames.Miscellaneous, "K"),
        ("/user/raft/server", AkkaFrames.System, Of("Suspend")),
        ("/system/endpointManager", AkkaFrames.System, Of("Suspend")),
        ("/", AkkaFrames.System, Of("Suspend")),
        ("/user/raft", AkkaFrames.System, Of("Terminate")),
        ("/user/raft", AkkaFrames.System, Of("DeathWatchNotification")),
        ("/user/raft/server", AkkaFrames.System, Of("Failed")),
        ("/user/raft/server", AkkaFrames.System, Of("Recreate")),
        ("/user/raft/server", AkkaFrames.System, Of("Supervise")),
        ("/user/raft/server", AkkaFrames.Miscellaneous, "PP"),
        ("/user/raft/server", AkkaFrames.Json, "System.Object, System.Private.CoreLib"),
        ("/remote", AkkaFrames.Deployment, "DMC"),
    ];

    [FactOn(Systems.Unix)]
    public async Task System_messages_from_outside_neither_stop_nor_freeze_a_server()
    {
        using var server = new OneServer();
        using var node = await StartAsync(server);
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("k", "before");

        foreach (var (path, serializer, manifest) in Messages)
        {
            using var stranger = await Stranger.WithHandshakeAsync(server.Port);
            await stranger.TellAsync(path, AkkaFrames.Payload(serializer, manifest));
            await stranger.LeaveAsync();
        }

        await client.Keys.PutAsync("k", "after");
        await using var newcomer = new TestClient(server.ClientFile);
        Assert.Equal("after", (await newcomer.Keys.GetAsync("k"))?.ValueText);
        Assert.True(node.IsRunning);
        await node.ComplainsAsync("was dropped: a message that is not one of Raft's");
        Assert.InRange(node.Error.Split('\n').Count(line => line.Contains(" warning ", StringComparison.Ordinal)), 1, 4);
    }

    [FactOn(Systems.Linux)]
    public async Task A_type_named_in_a_foreign_message_is_not_loaded()
    {
        using var server = new OneServer();
        using var node = await StartAsync(server);
        using var stranger = await Stranger.WithHandshakeAsync(server.Port);

        await stranger.TellAsync("/user/raft/server", AkkaFrames.Payload(
            AkkaFrames.System, "System.Drawing.Bitmap, System.Drawing.Common"));

        await node.ComplainsAsync("manifest 'System.Drawing.Bitmap, System.Drawing.Common'");
        var maps = await File.ReadAllTextAsync(string.Create(CultureInfo.InvariantCulture, $"/proc/{node.Id}/maps"));
        Assert.DoesNotContain("System.Drawing.Common", maps, StringComparison.Ordinal);
    }

    [FactOn(Systems.Unix)]
    [Needs(Need.LongRun)]
    public async Task Thousands_of_short_lived_clients_leak_no_memory()
    {
        var count = Sweep.Of(5_000, part: 2_000);
        using var server = new OneServer();
        using var node = await StartAsync(server);
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("k", "before");

        for (var n = 1; n <= count; n++)
        {
            using var stranger = await Stranger.WithHandshakeAsync(server.Port, 10_000 + n);
            await stranger.LeaveAsync();
        }

        await client.Keys.PutAsync("k", "after");
        Assert.InRange(ProcessList.ResidentMegabytes(node.Id), 1, 256);
        Assert.True(node.IsRunning);
    }

    [FactOn(Systems.Unix)]
    public async Task A_client_that_reads_no_replies_is_closed_and_others_are_served()
    {
        using var server = new OneServer();
        using var node = await StartAsync(server);
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("large", new string('x', 900_000));

        using var reader = await Stranger.WithHandshakeAsync(server.Port);
        var session = await reader.BecomeClientAsync("demo");
        try
        {
            await reader.AskOftenAsync(session, 1_000, "large");
        }
        catch (SocketException)
        {
            // The server may close the connection before the last request. Its log must give the reason.
        }

        await node.ComplainsAsync("does not read fast enough");
        await client.Keys.PutAsync("k", "after");
        Assert.Equal("after", (await client.Keys.GetAsync("k"))?.ValueText);
        Assert.True(node.IsRunning);
    }

    [FactOn(Systems.Unix)]
    [Needs(Need.LongRun)]
    public async Task Connections_with_incomplete_frames_are_closed_and_others_are_served()
    {
        using var server = new OneServer();
        using var node = await StartAsync(server);
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("k", "before");
        var half = AkkaFrames.OnTheWire(new byte[1_300_000])[..1_200_000];
        var strangers = new List<Stranger>();
        try
        {
            for (var n = 1; n <= 100; n++)
            {
                var stranger = await Stranger.WithHandshakeAsync(server.Port, n);
                strangers.Add(stranger);
                await SendUntilClosedAsync(stranger, half);
            }

            using var silent = await Stranger.ConnectAsync(server.Port);
            using var slow = await Stranger.ConnectAsync(server.Port);
            await slow.SendBytesAsync([0, 16]);
            await silent.ClosedAsync();
            await slow.ClosedAsync();

            await client.Keys.PutAsync("k", "after");
            Assert.Equal("after", (await client.Keys.GetAsync("k"))?.ValueText);
            Assert.True(node.IsRunning);
            foreach (var stranger in strangers) await stranger.ClosedAsync();
        }
        finally
        {
            foreach (var stranger in strangers) stranger.Dispose();
        }
    }

    // When there are too many bytes, the server may close the connection that sends them.
    private static async Task SendUntilClosedAsync(Stranger stranger, byte[] bytes)
    {
        try
        {
            await stranger.SendBytesAsync(bytes);
        }
        catch (SocketException)
        {
            // It is closed, as it has to be in the end.
        }
    }

    private static string Of(string message) => $"Akka.Dispatch.SysMsg.{message}, Akka";

    private static async Task<ChildProcess> StartAsync(OneServer server)
    {
        var node = RunningTool.StartProgram("env", Heap, Built.Executable, "node", server.NodeFile);
        await node.SaysAsync("raft node n1 is ready");
        return node;
    }
}
