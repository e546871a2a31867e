using Akka.Actor;
using RaftAkka.Client.Connections;
using RaftAkka.Hosts;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Network;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// Connects a server to its peers over the simulated network. As in production, it uses the addresses that the server
/// knows.
/// </summary>
internal sealed class SimulatedPeers(World world, SimulatedServer server, Host host) : IPeers
{
    private readonly Dictionary<ServerId, string> _addresses = [];

    public void Tell(ServerId peer, IPeerMessage message, IActorRef sender)
    {
        if (!host.IsAlive) return;
        if (IsWatched) Note(peer, message);
        if (_addresses.TryGetValue(peer, out var address)) TellAt(address, message, sender);
    }

    public void TellAt(string address, IPeerMessage message, IActorRef sender)
    {
        if (host.IsAlive)
            world.Remoting.Send(
                host, world.ServerAt(address)?.Name ?? address, () => world.ServerAt(address)?.Receiver(forPeers: true),
                message, sender);
    }

    public void Reconnect(string address) => world.Break.OnReconnect(server, address);

    /// <summary>Whether the checks observe the messages; false for a second process of a server.</summary>
    public bool IsWatched { get; init; } = true;

    // If a turn has waited, its messages and writes are delayed too.
    private void Note(ServerId peer, IPeerMessage message)
    {
        if (host.IsStalled) host.AfterStall(() => world.Protocol.OnPeerMessage(server.Id, peer, message));
        else world.Protocol.OnPeerMessage(server.Id, peer, message);
    }

    public bool IsCongested => host.IsAlive && RaftHost.Of(host.System).BusyLinks.IsCongested;

    public bool IsBusy(ServerId peer) =>
        host.IsAlive && _addresses.TryGetValue(peer, out var address)
        && RaftHost.Of(host.System).BusyLinks.Contains(MemberAddresses.ToAkka(address, HostConfig.SystemName));

    public TimeSpan RoundTripTo(ServerId peer) => world.Remoting.Slow.RoundTrip(host.Name, peer.WithoutGeneration().Value);

    public void SetAddress(ServerId peer, string address) => _addresses[peer] = address;

    public void Forget(ServerId peer) => _addresses.Remove(peer);

    // A machine that moves is reached at both of its addresses for a while, and sends from either.
    public bool IsAt(string address, IActorRef sender) =>
        world.Break.IsAt(sender is RemoteRef { Home: var home } && world.ServerAt(address)?.Name == home.Name);

    public void Answer(IActorRef sender, IPeerMessage message, IActorRef self)
    {
        if (!host.IsAlive) return;

        if (IsWatched && message is JoinAnswer answer && sender is RemoteRef { Home: var asker })
            world.Protocol.OnJoinAnswer(asker.Name, answer);
        sender.Tell(message, self);
    }
}

/// <summary>A client's way to the servers: the simulated network.</summary>
internal sealed class SimulatedServers(World world, Host host) : IServers
{
    public ICanTell At(string address) => new ServerAtAddress(world, host, address);

    private sealed class ServerAtAddress(World world, Host host, string address) : ICanTell
    {
        // The name of a removed server leads to another member, so that older clients still find the cluster.
        private SimulatedServer? Server => world.ServerAt(address)
            ?? world.Servers.FirstOrDefault(server => world.Protocol.Members.Find(server.Id) is not null);

        public void Tell(object message, IActorRef sender) =>
            world.Remoting.Send(host, Server?.Name ?? address, () => Server?.Receiver(forPeers: false), message, sender);
    }
}
