using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;
using RaftAkka.Wire;

namespace RaftAkka.TestKit.Local;

/// <summary>
/// Carries messages between the actor systems of one process, without sockets. Each message is serialized as for a real
/// network, so that no two servers share memory. Undeliverable messages are lost silently.
/// </summary>
/// <param name="client">The client, which reaches every server.</param>
internal sealed class LocalNetwork(Endpoint client)
{
    private readonly RaftSerializer _serializer = new((ExtendedActorSystem)client.System);
    private readonly ConcurrentDictionary<string, Endpoint> _servers = new();
    private readonly ConcurrentDictionary<string, int> _partitions = new();
    private int _lastPartition;

    /// <summary>The server that runs at an address, <c>host:port</c>; null if there is none.</summary>
    public Endpoint? ServerAt(string address) => _servers.GetValueOrDefault(address);

    public void Connect(Endpoint server) => _servers[server.HostAndPort] = server;

    /// <summary>Closes a server's connections, as the end of its process does. The others notice it at once.</summary>
    public void Disconnect(Endpoint server)
    {
        server.Close();
        _servers.TryRemove(server.HostAndPort, out _);
        foreach (var other in _servers.Values.Append(client))
            other.System.EventStream.Publish(new DisassociatedEvent(other.Address, server.Address, inbound: false));
    }

    /// <summary>Puts servers into a partition of their own: they only reach each other.</summary>
    public void Separate(IEnumerable<string> addresses)
    {
        var partition = ++_lastPartition;
        foreach (var address in addresses) _partitions[address] = partition;
    }

    /// <summary>Ends all partitions.</summary>
    public void Heal() => _partitions.Clear();

    /// <summary>Whether no partition separates two servers.</summary>
    public bool AreConnected(string one, string other) =>
        _partitions.GetValueOrDefault(one) == _partitions.GetValueOrDefault(other);

    public void Send(Endpoint from, Endpoint to, ICanTell receiver, object message, IActorRef sender)
    {
        if (from.IsClosed || to.IsClosed) return;
        if (from != client && to != client && !AreConnected(from.HostAndPort, to.HostAndPort)) return;

        // A copy, because the serializer may return an array that the sender or another receiver has.
        var received = _serializer.FromBinary([.. _serializer.ToBinary(message)], _serializer.Manifest(message));
        receiver.Tell(received, sender.IsNobody() ? sender : new EndpointRef(this, to, from, sender));
    }
}
