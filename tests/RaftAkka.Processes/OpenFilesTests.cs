using System.Runtime.InteropServices;
using RaftAkka.Client;
using RaftAkka.Processes.Support;
using RaftAkka.Testing.Network;
using RaftAkka.Tool.Up;

namespace RaftAkka.Processes;

/// <summary>Clients cannot use up a server's file descriptors, and a lack of them ends nothing.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class OpenFilesTests : IDisposable
{
    private const int Limit = 512;

    private readonly List<Stranger> _connections = [];

    [FactOn(Systems.Linux)]
    public async Task With_every_port_full_a_server_writes_and_admits_its_peer_and_health_checks()
    {
        var ports = FreePorts.Find(4);
        var (etcd, http, clients, peer) = (ports[0], ports[1], ports[2], ports[3]);
        using var server = new OneServer(more: $$"""
            etcd.listen = "127.0.0.1:{{etcd}}", listen-clients = "127.0.0.1:{{clients}}"
            """);

        // Without this, idle connections would end before the ports are full.
        File.AppendAllText(
            server.NodeFile,
            $"\nakka.remote.dot-netty.tcp.handshake-timeout = {Patience.Limit.TotalSeconds} s\n");
        using var node = await server.StartAsync("--http", $"127.0.0.1:{http}");
        await using var client = new TestClient(server.ClientFile);
        await new RaftAdminClient(client.Raft)
            .AddAsync(new("n2"), $"127.0.0.1:{peer}", staysReplica: true, Patience.Limit);
        SetLimit(node, Limit);

        foreach (var port in new[] { etcd, clients, server.Port, http }) await FloodAsync(port);
        await node.ComplainsAsync($"the process is near its limit of {Limit} open files");

        var asPeer = await ConnectAsync(server.Port);
        await asPeer.SendAsync(AkkaFrames.HandshakeOf("raftakka", "127.0.0.1", peer));
        Assert.NotEmpty(await asPeer.FrameAsync());
        using var probe = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        probe.Timeout = Patience.Limit;
        Assert.Equal("ok\n", await probe.GetStringAsync(new Uri($"http://127.0.0.1:{http}/health/live")));
        await client.Keys.PutAsync("key", "value");
        await client.Raft.TakeSnapshotAsync(server.Address);
        Assert.DoesNotContain("too many open files", node.Error, StringComparison.OrdinalIgnoreCase);
    }

    [FactOn(Systems.Linux)]
    public async Task Clients_of_raft_are_refused_before_the_reserve_is_gone()
    {
        using var server = new OneServer();

        // Without this, the first silent clients would be dropped before the last ones connect.
        File.AppendAllText(
            server.NodeFile,
            "\nakka.remote.transport-failure-detector.acceptable-heartbeat-pause = "
            + $"{Patience.Limit.TotalSeconds} s\n");
        using var node = await server.StartAsync();
        SetLimit(node, Limit);

        for (var number = 1; number < Limit; number++)
        {
            var client = await ConnectAsync(server.Port);
            await client.SendAsync(AkkaFrames.HandshakeOf("client", "127.0.0.1", number));
            if (await client.FrameAsync() is []) break;
        }

        await node.ComplainsAsync($"it is a client, but the process is near its limit of {Limit} open files");
        Assert.InRange(Directory.GetFileSystemEntries($"/proc/{node.Id}/fd").Length, 0, Limit * 7 / 8);
    }

    // .NET throws an OutOfMemoryException if it has no descriptors for a new thread.
    [SkippableFact]
    public async Task A_thread_that_cannot_start_is_no_full_heap_and_starts_later()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), FactOnAttribute.ReasonToSkip(Systems.Linux));
        Skip.If(Built.IsNative, "the threads of the native executable need no descriptors");
        using var server = new OneServer(more: "snapshot-dispatcher.idle-timeout = 1 ms");
        using var node = await server.StartAsync();
        await using var client = new TestClient(server.ClientFile);
        await client.Keys.PutAsync("key", "first");
        await client.Raft.TakeSnapshotAsync(server.Address);
        await client.Keys.PutAsync("key", "second");
        await Within.Eventually("the snapshots' thread has ended", () => !HasThread(node, "raft.snapshot"));

        SetLimit(node, 3);
        var snapshot = client.Raft.TakeSnapshotAsync(server.Address);
        await node.ComplainsAsync("A thread could not start; the server continues");
        SetLimit(node, Limit);

        await snapshot;
        Assert.DoesNotContain("out of memory", node.Error, StringComparison.OrdinalIgnoreCase);
    }

    public void Dispose() => _connections.ForEach(connection => connection.Dispose());

    private static bool HasThread(ChildProcess node, string name)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{node.Id}/task").Any(
                thread => File.ReadAllText($"{thread}/comm").StartsWith(name, StringComparison.Ordinal));
        }
        catch (IOException)
        {
            return true;   // A thread has ended meanwhile, so the list is incomplete.
        }
    }

    private static void SetLimit(ChildProcess node, long files) =>
        Assert.Equal(0, SetResourceLimit(node.Id, resource: 7, [files, Limit], before: 0));

    [DllImport("libc", EntryPoint = "prlimit")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetResourceLimit(int process, int resource, long[] softAndHard, nint before);

    // Idle connections, more than the process can have. It has seen them all when it closes the last but 100.
    private async Task FloodAsync(int port)
    {
        for (var number = 0; number < Limit; number++) await ConnectAsync(port, from: "127.0.0.2");
        await _connections[^100].ClosedAsync();
    }

    private async Task<Stranger> ConnectAsync(int port, string from = "127.0.0.1")
    {
        _connections.Add(await Stranger.ConnectAsync(port, host: from));
        return _connections[^1];
    }
}
