using RaftAkka.Peers;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;

namespace RaftAkka;

/// <summary>Derives the Akka.Remote settings from a server's settings.</summary>
internal static class NodeRemoting
{
    /// <summary>Without this setting, a client that has no listening port gets no replies.</summary>
    public const string AnswersOnTheirConnections = "akka.remote.use-passive-connections = on";

    /// <summary>The default of the clients' setting <c>server-system</c>.</summary>
    public const string SystemName = "raftakka";

    /// <summary>The HOCON with which an actor system listens at a server's addresses.</summary>
    public static string Hocon(RaftNodeSettings server)
    {
        var address = server.Members.Single(member => member.Server == server.Server).Address;
        var own = MemberAddresses.ToAkka(address, SystemName);
        var bound = MemberAddresses.ToAkka(server.Listen ?? address, SystemName);
        var forClients = server.ListenClients is { } clients
            ? ClientTransport.Hocon(Addresses.HostOf(clients), Addresses.PortOf(clients))
            : "";
        return $$"""
            {{AnswersOnTheirConnections}}
            akka.remote.dot-netty.tcp {
              hostname = "{{bound.Host}}"
              port = {{bound.Port}}
              public-hostname = "{{own.Host}}"
              public-port = {{own.Port}}
            }
            raft.group = "{{server.Group}}"
            {{forClients}}
            """;
    }

    /// <summary>The actors of a server that clients and peers select.</summary>
    public static string[] SelectedPaths(RaftNodeSettings server) =>
    [
        $"/user/{server.Group}/{RaftNode.SessionsName}", $"/user/{server.Group}/{MemberAddresses.ServerName}",
    ];
}
