using System.Net.Sockets;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Microsoft.Extensions.Logging;
using RaftAkka.Client;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Telemetry;

namespace RaftAkka.Hosting.Systems;

/// <summary>
/// Starts actor systems that only run a server or a client, inside the application's process. The application's own actor
/// system, if it has one, keeps its settings.
/// </summary>
internal static class OwnSystem
{
    // The default of the clients' setting server-system, so that node processes and hosted servers find each other.
    private const string ServerName = "raftakka";

    /// <summary>Akka's settings that the methods below decide, and where the same is set instead.</summary>
    public static readonly IReadOnlyDictionary<string, string> Decided = new Dictionary<string, string>
    {
        ["akka.remote.dot-netty.tcp.hostname"] = "Set Listen (raft.listen)",
        ["akka.remote.dot-netty.tcp.port"] = "Set Listen (raft.listen)",
        ["akka.remote.dot-netty.tcp.public-hostname"] = "Others use the address in Members (raft.members)",
        ["akka.remote.dot-netty.tcp.public-port"] = "Others use the address in Members (raft.members)",
        ["akka.loggers"] = "The application's loggers get the log",
        ["akka.stdout-loglevel"] = "The application's loggers get the log",
    };

    /// <summary>How long a synchronous end waits for an actor system.</summary>
    public static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The actors that clients and servers of a group may select.</summary>
    public static string TrustedPaths(GroupName group) =>
        $"akka.remote.trusted-selection-paths = [\"/user/{group}/sessions\", \"/user/{group}/server\"]";

    private static readonly string Logging = SilentLogger.Beside(typeof(HostLogger));

    /// <summary>Starts the system of a server, with the settings of a node process.</summary>
    /// <exception cref="InvalidOperationException">The server cannot listen on its address; the message says why.</exception>
    public static ActorSystem StartServer(RaftNodeSettings settings, Config config, ILoggerFactory loggers)
    {
        var address = settings.Members.Single(member => member.Server == settings.Server).Address;
        var own = MemberAddresses.ToAkka(address, ServerName);
        var bound = MemberAddresses.ToAkka(settings.Listen ?? address, ServerName);
        var decided =
            $$"""
            {{Logging}}
            {{ClientSystem.AnswersOnTheirConnections}}
            akka.remote.dot-netty.tcp {
              hostname = "{{bound.Host}}"
              port = {{bound.Port}}
              public-hostname = "{{own.Host}}"
              public-port = {{own.Port}}
            }
            {{TrustedPaths(settings.Group)}}
            raft.group = "{{settings.Group}}"
            """;
        if (settings.ListenClients is { } clients)
            decided += "\n" + ClientTransport.Hocon(Addresses.HostOf(clients), Addresses.PortOf(clients));
        try
        {
            return Start(ServerName, decided, config.WithFallback(ReferenceConfig.Node), loggers);
        }
        catch (Exception e) when (SocketErrorIn(e) is { } refused)
        {
            throw new InvalidOperationException(
                $"Raft server {settings.Server} cannot listen on {settings.Listen ?? address}: {refused.Message}. The server "
                + "did not start. Stop the process that has the port, or correct the address in Members, or Listen.", e);
        }
    }

    /// <summary>Starts the system of a client.</summary>
    /// <param name="host">The host to listen on; null for none.</param>
    /// <param name="config">The client's HOCON settings, such as those of TLS.</param>
    /// <param name="loggers">The application's loggers.</param>
    public static ActorSystem StartClient(string? host, Config config, ILoggerFactory loggers) =>
        ClientSystem.Start(host, config, typeof(HostLogger), new HostLoggerSetup(loggers));

    private static ActorSystem Start(string name, Config decided, Config config, ILoggerFactory loggers) => ActorSystem.Create(
        name,
        ActorSystemSetup.Create(
            BootstrapSetup.Create().WithConfig(decided.WithFallback(config)), new HostLoggerSetup(loggers)));

    private static SocketException? SocketErrorIn(Exception exception) => exception switch
    {
        SocketException refused => refused,
        AggregateException many => many.InnerExceptions.Select(SocketErrorIn).FirstOrDefault(refused => refused is not null),
        { InnerException: { } inner } => SocketErrorIn(inner),
        _ => null,
    };
}
