using System.Reflection;

namespace RaftAkka.Tiers.Checking;

/// <summary>The methods of .NET, of libraries and of the product through which a test gets a need.</summary>
internal static class Resources
{
    private const string Constructor = ".ctor";
    private const Need Network = Need.Sockets | Need.RealTime;

    // A row without a member stands for all members of its type.
    private static readonly Dictionary<(string Type, string? Member), Need> Table = new()
    {
        [("System.Diagnostics.Process", "Start")] = Need.Processes,
        [("RaftAkka.Tool.Up.NodeProcess", "Start")] = Need.Processes,

        [("System.Net.Sockets.Socket", Constructor)] = Need.Sockets,
        [("System.Net.Sockets.TcpListener", Constructor)] = Need.Sockets,
        [("System.Net.Sockets.TcpClient", Constructor)] = Need.Sockets,
        [("System.Net.Sockets.UdpClient", Constructor)] = Need.Sockets,
        [("System.Net.HttpListener", Constructor)] = Need.Sockets,
        [("System.Net.Http.HttpClient", Constructor)] = Need.Sockets,
        [("System.Net.Dns", null)] = Need.Sockets,
        [("RaftAkka.Etcd.EtcdEndpoint", "FindFreeAsync")] = Need.Sockets,
        [("RaftAkka.Tool.Up.FreePorts", null)] = Need.Sockets,

        [("System.Diagnostics.Stopwatch", null)] = Need.RealTime,
        [("System.Environment", "get_TickCount")] = Need.RealTime,
        [("System.Environment", "get_TickCount64")] = Need.RealTime,
        [("System.DateTime", "get_UtcNow")] = Need.RealTime,
        [("System.DateTime", "get_Now")] = Need.RealTime,
        [("System.DateTimeOffset", "get_UtcNow")] = Need.RealTime,
        [("System.DateTimeOffset", "get_Now")] = Need.RealTime,
        [("System.TimeProvider", "get_System")] = Need.RealTime,
        [("System.Threading.PeriodicTimer", Constructor)] = Need.RealTime,
        [("System.Threading.Timer", Constructor)] = Need.RealTime,
        [("System.Threading.Thread", "Sleep")] = Need.RealTime,
        [("System.Threading.Tasks.Task", "Delay")] = Need.RealTime,

        [("System.Environment", "SetEnvironmentVariable")] = Need.Machine,
        [("System.GC", "GetAllocatedBytesForCurrentThread")] = Need.Machine,
        [("System.GC", "GetTotalAllocatedBytes")] = Need.Machine,
        [("System.GC", "GetTotalMemory")] = Need.Machine,

        // These start Akka's scheduler, and with it the product's timeouts.
        [("Akka.Actor.ActorSystem", "Create")] = Need.RealTime,
        [("Akka.TestKit.Xunit2.TestKit", Constructor)] = Need.RealTime,
        [("Microsoft.Extensions.Hosting.IHost", "StartAsync")] = Need.RealTime,
        [("Microsoft.Extensions.Hosting.HostingAbstractionsHostExtensions", null)] = Need.RealTime,
        [("Microsoft.AspNetCore.Builder.WebApplication", "StartAsync")] = Network,
        [("Microsoft.AspNetCore.Builder.WebApplication", "RunAsync")] = Network,
        [("RaftAkka.TestKit.RaftTestCluster", "StartAsync")] = Need.RealTime,

        // These start an actor system or a web server of their own.
        [("RaftAkka.Client.RaftClient", "For")] = Network,
        [("RaftAkka.Client.RaftClient", "StartBeside")] = Network,
        [("RaftAkka.Etcd.EtcdEndpoint", "StartAsync")] = Network,
        [("RaftAkka.Tool.Cluster.RaftCommands", "ConnectAsync")] = Network,
        [("RaftAkka.Tool.Cluster.RaftCommands", "StartSystem")] = Network,
    };

    public static Need NeedsOf(MethodBase method) => method.DeclaringType?.FullName is { } type
        ? Table.GetValueOrDefault((type, method.Name)) | Table.GetValueOrDefault((type, null))
        : Need.None;
}
