using Akka.Actor;
using Akka.Configuration;
using Akka.Remote.Transport;
using RaftAkka.Tls;

namespace RaftAkka.Tcp;

/// <summary>
/// A server's second transport, on <c>raft.listen-clients</c>. Only clients connect to it, and the server opens no
/// connections through it. It has its own limits, and can have its own certificates.
/// </summary>
internal sealed class ClientTransport(ActorSystem system, Config config) : TcpTransport(
    system, config.WithFallback(system.Settings.Config.GetConfig(ServersSection)),
    TlsSettings.From(system.Settings.Config)?.ForClients(), isForClients: true)
{
    private const string Section = "akka.remote.dot-netty.clients";
    private const string ServersSection = "akka.remote.dot-netty.tcp";

    /// <summary>The configuration that adds this transport to an actor system.</summary>
    /// <param name="host">The host name or IP address to listen on.</param>
    /// <param name="port">The port.</param>
    public static string Hocon(string host, int port) => $$"""
        akka.remote.enabled-transports = ["{{ServersSection}}", "{{Section}}"]
        {{Section}} {
          transport-class = "{{typeof(ClientTransport).FullName}}, {{typeof(ClientTransport).Assembly.GetName().Name}}"
          applied-adapters = []
          hostname = "{{host}}"
          port = {{port}}
          public-hostname = ""
          public-port = 0
          inbound-messages = raft
        }
        """;

    // A client's messages carry the transport through which to answer. Akka only asks for other addresses: those of servers.
    public override bool IsResponsibleFor(Address remote) => false;

    public override Task<AssociationHandle> Associate(Address remoteAddress)
    {
        Handoffs.Remove(Handoffs.Add(remoteAddress, isIncoming: false, isToClient: true), wasUsed: false);
        throw new InvalidAssociationException($"{remoteAddress} has disconnected, and servers do not connect to clients.");
    }
}
