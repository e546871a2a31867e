using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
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
        var nodes = new List<Task>();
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
