using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using RaftAkka;
using RaftAkka.Settings;
using Theater;
using Xunit;

namespace Manual;

[Needs(Need.RealTime | Need.Sockets)]
public sealed class PlainTheaterTests : IDisposable
{
    private static readonly string[] Ids = ["n1", "n2", "n3"];
    private static readonly ConcurrentQueue<ActorSystem> Systems = [];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("theater-");
    private readonly string _directory = Environment.CurrentDirectory;
    private readonly TextWriter _console = Console.Out;

    public void Dispose()
    {
        Console.SetOut(_console);
        Environment.CurrentDirectory = _directory;
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Three_nodes_and_a_client_need_one_file()
    {
        // Each port stays taken until its node starts.
        var ports = Ids.ToDictionary(id => id, _ => TakeFreePort());
        var members = Ids.Select(id => $$"""{ id = {{id}}, address = "{{ports[id].LocalEndPoint}}" }""");
        Environment.CurrentDirectory = _folder.FullName;
        await File.WriteAllTextAsync("cluster.conf", $$"""
            raft { cluster-id = theater, members = [{{string.Join(", ", members)}}], client.timeout = 60 s }
            akka { loglevel = ERROR, extensions = ["{{typeof(SystemFinder).FullName}}, Manual"] }
            """);
        var nodes = new List<Task<int>>();
        foreach (var id in Ids)
        {
            ports[id].Dispose();
            nodes.Add(PlainTheater.RunNodeAsync([id]));
        }

        using var printed = new StringWriter { NewLine = "\n" };
        Console.SetOut(printed);
        try
        {
            await PlainTheater.RunClientAsync();
        }
        finally
        {
            await Task.WhenAll(Systems.Select(system => system.Terminate()));
            await Task.WhenAll(nodes);
        }

        Assert.Contains("Outcome { Reserved = True }\n1\n", printed.ToString());
        Assert.All(await Task.WhenAll(nodes), exitCode => Assert.Equal(1, exitCode));   // No stop in order.
    }

    [Fact]
    public async Task A_stop_runs_the_coordinated_shutdown_and_ends_the_actor_system()
    {
        using var stop = new CancellationTokenSource();
        var port = TakeFreePort();
        Config config = $$"""
            raft { cluster-id = theater, members = [{ id = n1, address = "{{port.LocalEndPoint}}" }] }
            akka.loglevel = ERROR
            """;
        var node = RaftConfiguration.NodeSettings(config, "cluster.conf", new("n1"), _folder.FullName);
        port.Dispose();
        using var system = ActorSystem.Create("raftakka", config.WithFallback(ReferenceConfig.ForNode(node)));
        var shutdown = CoordinatedShutdown.Get(system);
        var running = RaftNode.RunAsync(system, node, () => new Seats(), stop.Token);

        await stop.CancelAsync();

        Assert.Equal(0, await running);
        Assert.Same(CoordinatedShutdown.ClrExitReason.Instance, shutdown.ShutdownReason);
        Assert.True(system.WhenTerminated.IsCompleted);

        // The last backup may take 8 s.
        Assert.True(shutdown.Timeout(CoordinatedShutdown.PhaseBeforeActorSystemTerminate).TotalSeconds > 10);
    }

    private static Socket TakeFreePort()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    // The programs keep their actor systems to themselves, and the test has to end them.
    public sealed class SystemFinder : ExtensionIdProvider<SystemFinder>, IExtension
    {
        public override SystemFinder CreateExtension(ExtendedActorSystem system)
        {
            Systems.Enqueue(system);
            return this;
        }
    }
}
