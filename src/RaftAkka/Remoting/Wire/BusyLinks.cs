using System.Collections.Concurrent;
using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>
/// The actor systems whose connection with this one is busy: messages wait behind bytes that keep moving. The
/// other side is then slow, not silent, and timeouts wait for it. Thread-safe.
/// </summary>
/// <param name="clock">Returns the monotonic time.</param>
internal sealed class BusyLinks(Func<TimeSpan> clock)
{
    // Two systems can have two connections. The one that reported last counts.
    private readonly ConcurrentDictionary<(string System, string Host, int? Port), LinkProgress> _links = [];
    private volatile LinkProgress? _latest;

    public TimeSpan Now => clock();

    /// <summary>Whether the connection that reported last is busy, and so may crowd out the others.</summary>
    public bool IsCongested => _latest?.IsBusyAt(Now) == true;

    public bool Contains(Address peer) => Contains(KeyOf(peer));

    /// <param name="system">The name of the servers' actor system.</param>
    /// <param name="address">A server's address, <c>host:port</c>.</param>
    public bool Contains(string system, string address) =>
        address.LastIndexOf(':') is > 0 and var colon && int.TryParse(address.AsSpan(colon + 1), out var port)
        && Contains((system, address[..colon], port));

    /// <inheritdoc cref="LinkProgress.RoundTrip"/>
    public TimeSpan RoundTripTo(Address peer) =>
        _links.GetValueOrDefault(KeyOf(peer))?.RoundTrip() ?? TimeSpan.Zero;

    /// <summary>Adds a connection that is not busy, unless the peer has another one.</summary>
    public void Add(Address peer, LinkProgress link) => _links.TryAdd(KeyOf(peer), link);

    public void Report(Address peer, LinkProgress link) => _links[KeyOf(peer)] = _latest = link;

    public void Forget(Address peer, LinkProgress link)
    {
        _links.TryRemove(KeyValuePair.Create(KeyOf(peer), link));
        if (_latest == link) _latest = null;
    }

    // With the system's name, because the transport only checks the hosts of those that claim to be servers.
    private static (string System, string Host, int? Port) KeyOf(Address peer) =>
        (peer.System, peer.Host, peer.Port);

    private bool Contains((string System, string Host, int? Port) key) =>
        _links.TryGetValue(key, out var link) && link.IsBusyAt(Now);
}
