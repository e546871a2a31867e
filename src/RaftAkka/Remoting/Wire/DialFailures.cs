using System.Collections.Concurrent;
using System.Net.Sockets;
using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>Why a connection could not be opened.</summary>
/// <param name="Reason">The reason, without a full stop.</param>
/// <param name="IsOfTls">Whether the other side was reached, and TLS failed.</param>
internal sealed record DialFailure(string Reason, bool IsOfTls)
{
    /// <summary>The reason if the host answers, but no process listens.</summary>
    public const string Refused = "connection refused (nothing listens there, or a firewall rejects it)";

    /// <summary>The reason for a socket's error, in the same words on every platform.</summary>
    public static string ReasonOf(SocketException error, string host) => error.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => Refused,
        SocketError.HostUnreachable or SocketError.NetworkUnreachable => "no route to it from here",
        SocketError.AccessDenied or SocketError.InvalidArgument =>
            $"this machine does not send to it ({error.Message}); check its routes and its firewall",
        SocketError.TooManyOpenSockets => "no file descriptor is free here (ulimit -n, fs.file-max)",
        SocketError.HostNotFound or SocketError.NoData => $"the name '{host}' does not resolve",
        SocketError.TryAgain => $"the name '{host}' does not resolve now (no answer from a name server)",
        _ => error.Message,
    };
}

/// <summary>
/// The addresses, <c>host:port</c>, whose last dial failed. The transport writes them down for the errors of
/// clients and servers, because Akka's events call a peer that refuses a connection "shutting down".
/// Thread-safe.
/// </summary>
internal sealed class DialFailures
{
    // A server also dials clients that are gone for good. The addresses that matter fail again soon.
    private const int AddressesMax = 1024;

    // Null if the last dial succeeded.
    private readonly ConcurrentDictionary<string, DialFailure?> _last = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the system has another transport, so that only Akka's events name causes.</summary>
    public bool NeedsEvents { get; init; }

    public DialFailure? At(string address) => _last.GetValueOrDefault(address);

    /// <summary>Whether an actor system has answered the last dial.</summary>
    public bool HasAccepted(string address) => _last.TryGetValue(address, out var last) && last is null;

    /// <summary>A sentence to append to an error, after a space; empty if no dial has failed.</summary>
    public string NoteOn(string address) => At(address) is { } last ? $" Cannot connect: {last.Reason}." : "";

    /// <summary>The failures at these addresses, each reason once; null if there are none.</summary>
    public string? Describe(IEnumerable<string> addresses)
    {
        var reasons = addresses.GroupBy(address => At(address)?.Reason).Where(same => same.Key is not null)
            .Select(same => $"cannot connect to {string.Join(", ", same)}: {same.Key}").ToList();
        return reasons.Count == 0 ? null : string.Join("; ", reasons);
    }

    /// <returns>Whether the failure differs from the last one at this address.</returns>
    public bool Record(Address remote, DialFailure? failure)
    {
        var isNews = At(HostAndPort(remote)) != failure;
        if (_last.Count >= AddressesMax) _last.Clear();
        _last[HostAndPort(remote)] = failure;
        return isNews;
    }

    public void Clear(Address remote) => Record(remote, null);

    private static string HostAndPort(Address address) => $"{address.Host}:{address.Port}";
}
