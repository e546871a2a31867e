using Akka.Actor;
using RaftAkka.Hosts;
using RaftAkka.Protocol;
using RaftAkka.Tls;

namespace RaftAkka.Sessions;

/// <summary>
/// A port without TLS cannot identify its callers. So while a machine's data needs a password, this port
/// serves it only to the processes of the members, whose endpoints authenticate their callers.
/// </summary>
/// <param name="system">The server's actor system.</param>
/// <param name="name">The server's group.</param>
internal sealed class PlainPort(ActorSystem system, GroupName name)
{
    private readonly LocalGroup _group = RaftHost.Of(system).Groups[name.Value];
    private readonly bool _hasTls = TlsSettings.IsOn(system.Settings.Config)
        || system.Settings.Config.GetBoolean("akka.remote.dot-netty.tcp.enable-ssl");

    // Caches the last result: every batch asks, and each comparison parses the members' addresses.
    private (Address Of, bool IsMember)? _known;

    /// <summary>The reason for a client that this port <see cref="Refuses"/>.</summary>
    public string Refusal => _group.Guard!.LoginRefusal;

    /// <summary>Call when the members may have changed.</summary>
    public void OnViewChanged() => _known = null;

    /// <summary>Whether a client is currently denied access to data.</summary>
    public bool Refuses(IActorRef client) => _group.Guard is { RequiresLogin: true } && IsOutside(client);

    /// <summary>Whether a client would be denied access if passwords were on.</summary>
    public bool Guards(IActorRef client) => _group.Guard is not null && IsOutside(client);

    /// <summary>
    /// Whether a client has connected through a port without TLS, from a process that is not a member.
    /// </summary>
    /// <remarks>Akka uses the local dead letters as the sender of a remote message that has none.</remarks>
    public bool IsOutside(IActorRef client) => !_hasTls
        && (client.Path.Address is { HasGlobalScope: true } remote
            ? !IsMember(remote)
            : client.Equals(system.DeadLetters));

    private bool IsMember(Address address)
    {
        if (_known?.Of.Equals(address) is not true) _known = (address, _group.IsMember(address));
        return _known.Value.IsMember;
    }
}
