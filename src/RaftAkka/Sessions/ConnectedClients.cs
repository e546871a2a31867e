using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Settings;

namespace RaftAkka.Sessions;

/// <summary>
/// The clients that are connected to this server, by name, by session actor, and by address. When there are
/// too many, it chooses the client that a new one replaces.
/// </summary>
internal sealed class ConnectedClients(RaftNodeSettings settings)
{
    private readonly Dictionary<string, ConnectedClient> _byName = new(StringComparer.Ordinal);
    private readonly Dictionary<IActorRef, ConnectedClient> _bySession = [];
    private readonly Dictionary<Address, HashSet<ConnectedClient>> _byAddress = [];
    private readonly Dictionary<string, ClientHost> _hosts = new(StringComparer.OrdinalIgnoreCase);
    private readonly HashSet<ConnectedClient> _old = [];
    private volatile string? _oldClient;

    public int Count => _byName.Count;

    /// <summary>The host of a client of an earlier release, or null. Any thread may read it.</summary>
    public string? OldClient => _oldClient;

    public IEnumerable<ConnectedClient> All => _byName.Values;

    /// <summary>
    /// The number of known hosts: those with clients, and those that have recently registered sessions.
    /// </summary>
    public int HostCount => _hosts.Count;

    public ConnectedClient? Find(string name) => _byName.GetValueOrDefault(name);

    /// <summary>The clients at an address.</summary>
    public IReadOnlyCollection<ConnectedClient> At(Address address) =>
        _byAddress.TryGetValue(address, out var clients) ? clients : [];

    /// <summary>Adds a client. Call <see cref="Started"/> after its session actor was created.</summary>
    public ConnectedClient Add(string name, ClientAddress address, TimeSpan now)
    {
        var client = new ConnectedClient(name, HostOf(address.Host, now), address.System, now);
        client.Host.Clients++;
        _byName.Add(name, client);
        AddAddress(client);
        return client;
    }

    public void Started(ConnectedClient client, IActorRef session)
    {
        client.Session = session;
        _bySession.Add(session, client);
    }

    /// <summary>Call when a client has connected again, possibly from another address.</summary>
    public void Moved(ConnectedClient client, ClientAddress address, TimeSpan now)
    {
        if (client.Address == address.System && client.Host.Name == address.Host) return;

        RemoveAddress(client);
        client.Host.Clients--;
        client.Address = address.System;
        client.Host = HostOf(address.Host, now);
        client.Host.Clients++;
        AddAddress(client);
    }

    /// <summary>Call when a client of an earlier release has connected.</summary>
    public void MarkOld(ConnectedClient client)
    {
        _old.Add(client);
        _oldClient = client.Host.Name;
    }

    /// <summary>Removes a client whose session actor has stopped or will stop.</summary>
    public bool Remove(IActorRef session, [NotNullWhen(true)] out ConnectedClient? client)
    {
        if (!_bySession.Remove(session, out client)) return false;

        _byName.Remove(client.Name);
        RemoveAddress(client);
        client.Host.Clients--;
        if (_old.Remove(client)) _oldClient = _old.FirstOrDefault()?.Host.Name;
        return true;
    }

    /// <summary>The number of clients for each <see cref="ClientAddress.Host"/>.</summary>
    public KeyValuePair<string, int>[] CountByHost() =>
        [.. All.CountBy(client => client.Host.Name.Length > 0 ? client.Host.Name : "this process")];

    /// <summary>The number of clients on the host of an address.</summary>
    public int CountOn(ClientAddress address) => _hosts.GetValueOrDefault(address.Host)?.Clients ?? 0;

    /// <summary>
    /// The client that a new one from an address replaces when a limit is reached. If another host has more
    /// clients than the new client's host would have, this is the longest silent client on the host with the
    /// most clients. Otherwise it is the longest silent client of all (or of the new client's host, if the
    /// limit per host is reached), provided that it has probably disconnected: a live client sends several
    /// messages within half of <see cref="RaftNodeSettings.ClientIdleTimeout"/>.
    /// </summary>
    /// <returns>Null if all clients are alive and evenly distributed. The new client then has to wait.</returns>
    public ConnectedClient? FindReplaceable(ClientAddress newcomer, TimeSpan now)
    {
        var own = CountOn(newcomer);
        var greatest = own;
        foreach (var host in _hosts.Values) greatest = Math.Max(greatest, host.Clients);

        if (own >= settings.ClientsPerHostMax)
            return IfDisconnected(LongestSilent(client => client.Host.Clients == own && client.Host.Name == newcomer.Host), now);
        return greatest > own + 1
            ? LongestSilent(client => client.Host.Clients == greatest)
            : IfDisconnected(LongestSilent(_ => true), now);
    }

    private ConnectedClient? LongestSilent(Func<ConnectedClient, bool> counts)
    {
        ConnectedClient? longest = null;
        foreach (var client in _byName.Values)
            if (counts(client) && (longest is null || client.LastMessage < longest.LastMessage)) longest = client;
        return longest;
    }

    private ConnectedClient? IfDisconnected(ConnectedClient? client, TimeSpan now) =>
        client is not null && now - client.LastMessage >= settings.ClientIdleTimeout / 2 ? client : null;

    private ClientHost HostOf(string name, TimeSpan now)
    {
        if (_hosts.TryGetValue(name, out var host)) return host;

        // Forget a host without clients once its token bucket for registrations is full again, or earlier if
        // there are too many hosts.
        if (_hosts.Count >= 2 * settings.ClientsMax) Forget(other => true);
        else if (_hosts.Count % HostsPerSweep == 0) Forget(other => other.IsFull(now));

        host = new ClientHost(name, settings.RegistrationsPerHostMax, now);
        _hosts.Add(name, host);
        return host;
    }

    private const int HostsPerSweep = 64;

    private void Forget(Func<ClientHost, bool> may)
    {
        foreach (var (name, host) in _hosts)
            if (host.Clients == 0 && may(host)) _hosts.Remove(name);
    }

    private void AddAddress(ConnectedClient client)
    {
        if (!_byAddress.TryGetValue(client.Address, out var clients)) _byAddress.Add(client.Address, clients = []);
        clients.Add(client);
    }

    private void RemoveAddress(ConnectedClient client)
    {
        if (!_byAddress.TryGetValue(client.Address, out var clients)) return;

        clients.Remove(client);
        if (clients.Count == 0) _byAddress.Remove(client.Address);
    }
}
