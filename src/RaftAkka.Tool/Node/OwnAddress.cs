using System.Globalization;
using System.Net;
using System.Net.Sockets;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>The address of a server, and the address on which it listens.</summary>
internal static class OwnAddress
{
    // For the names of other servers: an unresponsive name server must not delay the start.
    private static readonly TimeSpan ResolveTimeout = TimeSpan.FromSeconds(2);

    public static string Of(RaftNodeSettings settings) =>
        settings.Members.First(member => member.Server == settings.Server).Address;

    public static string WithPort(RaftNodeSettings settings, int port)
    {
        var own = Of(settings);
        return string.Create(CultureInfo.InvariantCulture, $"{own[..own.LastIndexOf(':')]}:{port}");
    }

    /// <summary>
    /// Listens briefly on the server's listen address. The transport would also detect a conflict, but only
    /// after many log lines of its own. Also detects a member whose name resolves to this server's address.
    /// </summary>
    /// <exception cref="ToolException">
    /// The own name does not resolve, or another member has the same address.
    /// </exception>
    /// <exception cref="SocketException">The address is in use or not available.</exception>
    public static async Task EnsureIsFreeAsync(RaftNodeSettings settings)
    {
        var listen = settings.Listen ?? Of(settings);
        var addresses = await ResolveAsync(settings, listen);

        ListenSocket.Probe(new IPEndPoint(addresses[0], Addresses.PortOf(listen)));

        if (settings.Listen is null) await RefuseAliasesAsync(settings, addresses);
    }

    private static async Task<IPAddress[]> ResolveAsync(RaftNodeSettings settings, string listen)
    {
        var host = Addresses.HostOf(listen);
        try
        {
            return await ResolveAsync(host, CancellationToken.None);
        }
        catch (SocketException unknown)
        {
            throw new ToolException(
                ExitCode.Usage,
                $"Server {settings.Server} cannot listen on {listen}: the name '{host}' does not resolve on this machine "
                    + $"({ReasonOf(unknown)}). Nothing was started. Correct the name in {NameOfSetting(settings)}, or "
                    + "add it to the name server or /etc/hosts. If only other machines can resolve the name, set "
                    + "raft.listen as well.",
                unknown);
        }
    }

    private static string NameOfSetting(RaftNodeSettings settings) =>
        settings.Listen is not null ? "raft.listen"
        : settings.IsResolved ? "raft.servers or raft.address"
        : "raft.members, in the files of all servers";

    private static string ReasonOf(SocketException unknown) => unknown.SocketErrorCode switch
    {
        SocketError.HostNotFound => "unknown name",
        SocketError.NoData => "the name has no address",
        SocketError.TryAgain => "no name server answered",
        _ => unknown.Message,
    };

    private static async Task RefuseAliasesAsync(RaftNodeSettings settings, IPAddress[] own)
    {
        var port = Addresses.PortOf(Of(settings));
        using var timeout = new CancellationTokenSource(ResolveTimeout);
        foreach (var member in settings.Members)
        {
            if (member.Server == settings.Server || Addresses.PortOf(member.Address) != port) continue;
            if (!(await TryResolveAsync(Addresses.HostOf(member.Address), timeout.Token)).Intersect(own).Any()) continue;

            throw ToolException.Usage(
                $"Servers {settings.Server} ({Of(settings)}) and {member.Server} ({member.Address}) have the same address "
                    + $"under two names: both resolve to {own[0]}, port {port}. Nothing was started. Give each server its own "
                    + "host or port in raft.members.");
        }
    }

    // A name that does not resolve yet is no error here: the server reports it while it waits for that member.
    private static async Task<IPAddress[]> TryResolveAsync(string host, CancellationToken stop)
    {
        try
        {
            return await ResolveAsync(host, stop);
        }
        catch (Exception unknown) when (unknown is SocketException or OperationCanceledException)
        {
            return [];
        }
    }

    // The resolver does not accept wildcard addresses.
    private static async Task<IPAddress[]> ResolveAsync(string host, CancellationToken stop)
    {
        if (IPAddress.TryParse(host, out var literal)) return [literal];

        var found = await Dns.GetHostAddressesAsync(host, stop);
        return found.Length > 0 ? found : throw new SocketException((int)SocketError.HostNotFound);
    }
}
