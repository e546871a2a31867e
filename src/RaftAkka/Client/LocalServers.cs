using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Hosts;
using RaftAkka.Inbound;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Client;

/// <summary>
/// Finds a client's servers. It reaches a server in this process without a socket, and the others through
/// Akka.Remote.
/// </summary>
/// <param name="own">The client's host.</param>
/// <param name="settings">The client's settings.</param>
internal sealed class LocalServers(RaftHost own, RaftClientSettings settings)
{
    private readonly RemoteServers _remote = new(own.System, settings.ServerSystem, settings.Group);

    /// <summary>
    /// Whether the server at an address runs in the client's host or, if that host has no server, in this
    /// process.
    /// </summary>
    public bool IsLocal(string address) =>
        own.Groups.HasServer ? IsInOwnHost(address) : At(address) is LocalLink;

    public bool IsInOwnHost(string address) =>
        ((ExtendedActorSystem)own.System).Provider.DefaultAddress is var self
        && $"{self.Host}:{self.Port}" == Addresses.Canonical(address);

    public ICanTell At(string address)
    {
        // A host without remoting has only one server, so ignore the address, which may come from the log.
        if (!own.IsRemote) return Sessions(own);

        var host = HostShare.All
            .Find(share => share.Server?.Group == settings.Group && share.Host.IsAt(address))?.Host;

        // If a TLS handshake would fail, use the network anyway, so that the client gets the handshake's
        // error.
        if (host is null || host.System.Name != settings.ServerSystem
            || (host != own && !host.Certificates.WouldAccept(own.Certificates, Addresses.HostOf(address))))
            return _remote.At(address);

        own.Dials.Clear(Address.Parse($"akka.tcp://{settings.ServerSystem}@{address}"));
        var certificate = own.Certificates.Own;
        var group = host.Groups[settings.Group.Value];
        var grant = certificate is null ? null : group.Access?.GrantOf(certificate).At(group.Policy);
        if (certificate is not null && grant is null) return ActorRefs.Nobody;   // The server is starting.

        var identity = grant?.Certificate ?? Addresses.HostOf(address);
        return new LocalLink(Sessions(host), new AccessCheck(identity, grant));
    }

    private ActorSelection Sessions(RaftHost host) =>
        host.System.ActorSelection($"/user/{settings.Group}/sessions");
}
