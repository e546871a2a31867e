using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using RaftAkka.Log;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Settings;

/// <summary>Finds out which of <c>raft.servers</c> this server is. Tests replace the machine.</summary>
internal sealed record AddressSearch
{
    private const string SetAddress = "Set raft.address (--address) to this server's host:port";

    /// <summary>The port from the command line; null if there is none.</summary>
    public int? Port { get; init; }

    /// <summary>How long to wait for this server's DNS record.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Gets the reason for a wait. No actor system exists yet, and so no logger.</summary>
    public Action<string> Log { get; init; } = text => Console.Error.WriteLine(text);

    /// <summary>Ends a wait with an <see cref="OperationCanceledException"/>.</summary>
    public CancellationToken Stop { get; init; }

    /// <summary>Whether a machine that no listed address names is a client, and stays unresolved.</summary>
    public bool AllowsClient { get; init; }

    public TimeSpan RetryDelay { get; init; } = TimeSpan.FromSeconds(1);

    public Func<string> HostName { get; init; } = Dns.GetHostName;

    public Func<IEnumerable<IPAddress>> Interfaces { get; init; } = () => NetworkInterface
        .GetAllNetworkInterfaces().SelectMany(one => one.GetIPProperties().UnicastAddresses)
        .Select(one => one.Address);

    public Func<string, Task<IPAddress[]>> Lookup { get; init; } = Dns.GetHostAddressesAsync;

    /// <summary>Gives valid settings with <c>Servers</c> their id, and their own address as member.</summary>
    /// <param name="settings">The settings. Others, and resolved ones, are returned unchanged.</param>
    /// <param name="source">The name of the settings in messages.</param>
    /// <exception cref="RaftConfigurationException">No entry or several fit this server.</exception>
    public RaftNodeSettings Resolve(RaftNodeSettings settings, string source)
    {
        if (settings.Servers.Count == 0 || settings.IsResolved) return settings;

        var (list, isDerived) = (new ServerList(settings.Servers), settings.Server == default);
        var known = isDerived ? StoredIdentity.ServerIn(settings.DataDirectory) : settings.Server;
        var local = settings.Address is { } set ? [Addresses.Canonical(set)] : Await(list, settings, source);
        if (local.Count == 0) return settings;

        // The address from which the known id was derived. Another server on this host need not be listed.
        var name = known?.WithoutGeneration();
        var unlisted = local.ConvertAll(address => WithPort(address, name?.Value.Split('-')[^1]));
        var owner = list.Listed.Concat(local).Concat(unlisted.Where(Addresses.IsAddress))
            .FirstOrDefault(address => list.IdOf(address) == name);
        if (Port is { } port)
            local = [.. Prefer(local, address => Addresses.PortOf(address) == port)
                .Select(address => WithPort(address, $"{port}")).Distinct()];
        else if (local.Count > 1 && unlisted.Contains(owner!)) local = [owner!];
        if (Prefer(local, address => address == owner) is not [var own])
            throw new RaftConfigurationException(source, [
                $"Several of raft.servers are on this machine: {string.Join(", ", local)}. {SetAddress}, or "
                + $"pass --port, or an id such as --id {list.IdOf(local[0])}. Give each server its own data "
                + "directory.",
            ]);

        // The id in the log takes precedence over a derived one, so this server would become the other one.
        if (isDerived && owner is not null && owner != own && list.IdOf(own) != name)
            throw new RaftConfigurationException(source, [
                $"The data directory {Path.GetFullPath(settings.DataDirectory)} has the log of server {name} "
                + $"({owner}), but this server is {own}. Give each server its own directory (--data). If "
                + $"that server has moved here, set raft.id = \"{name}\".",
            ]);

        var id = isDerived ? name ?? list.IdOf(own) : settings.Server;
        return settings with
        {
            Server = id,
            HasDerivedId = isDerived,
            Address = own,
            Members = [new(id, own)],
            IsResolved = true,
        };
    }

    private static string WithPort(string address, string? port) =>
        $"{address[..address.LastIndexOf(':')]}:{port}";

    private static List<string> Prefer(List<string> addresses, Predicate<string> fits) =>
        addresses.Exists(fits) ? addresses.FindAll(fits) : addresses;

    private List<string> Await(ServerList list, RaftNodeSettings settings, string source)
    {
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(Stop);
        waiting.CancelAfter(Timeout);
        for (var isFirst = true; ; isFirst = false)
        {
            var (local, missing) = FindAsync(list).GetAwaiter().GetResult();
            Stop.ThrowIfCancellationRequested();

            // A server that knows its name still needs the record, unless it listens on another address.
            if (local.Count > 0) missing = settings.Listen is null ? [.. missing.Intersect(local)] : [];
            var isLast = missing.Count == 0 || Timeout == TimeSpan.Zero || waiting.IsCancellationRequested;
            if (isLast && (local.Count > 0 || (AllowsClient && list.DnsNames.Count == 0))) return local;

            var facts = $"DNS has no record of this machine ({HostName()}) for {string.Join(", ", missing)}";
            if (isLast)
                throw new RaftConfigurationException(source, [
                    $"None of raft.servers ({string.Join(", ", settings.Servers)}) is this machine, by its "
                    + $"host name {HostName()} or its IP addresses. {SetAddress}, or correct the list."
                    + (missing.Count > 0 ? $" {facts}." : ""),
                ]);
            if (isFirst) Log($"raft: {facts}. The server waits for one, at most {Units.Duration(Timeout)}.");
            waiting.Token.WaitHandle.WaitOne(RetryDelay);
        }
    }

    // The addresses on this machine, and the entries that a later DNS record could add to them.
    private async Task<(List<string> Local, List<string> Missing)> FindAsync(ServerList list)
    {
        var name = HostName().ToLowerInvariant();
        var named = list.Listed.Where(HasName).ToList();
        if (named.Count == 0) named = [.. list.WithNumbersOf(name).Where(HasName).Distinct()];

        // On one port the host name decides, because a stale record may give this IP address to another name.
        var asked = named.Concat(list.Seeds.Where(
            seed => !named.Exists(own => Addresses.PortOf(own) == Addresses.PortOf(seed)))).ToList();
        var found = await Task.WhenAll(asked.Select(RecordsAsync)).ConfigureAwait(false);
        var (interfaces, local, missing) = (Interfaces().ToList(), new List<string>(), new List<string>());
        foreach (var (entry, records) in asked.Zip(found))
        {
            var own = Array.FindAll(records, ip => IPAddress.IsLoopback(ip) || interfaces.Contains(ip));
            var isDns = list.DnsNames.Contains(entry);
            if (own.Length > 0) local.AddRange(isDns ? ServerList.AddressesOf(entry, own) : [entry]);
            else if (isDns || records.Length == 0) missing.Add(entry);
        }

        return ([.. Prefer(named, local.Contains).Union(local)], missing);

        // Either name may lack the domain.
        bool HasName(string address) => Addresses.HostOf(address) is var host
            && !IPAddress.TryParse(host, out _)
            && ($"{host}.".StartsWith($"{name}.", StringComparison.Ordinal)
                || name.StartsWith($"{host}.", StringComparison.Ordinal));
    }

    /// <summary>The IP addresses of an address's host; none if the lookup fails.</summary>
    public async Task<IPAddress[]> RecordsAsync(string address)
    {
        var host = Addresses.HostOf(address);
        try
        {
            return IPAddress.TryParse(host, out var literal)
                ? [literal]
                : await Lookup(host).WaitAsync(Stop).ConfigureAwait(false);
        }
        catch (SocketException)
        {
            return [];
        }
    }
}
