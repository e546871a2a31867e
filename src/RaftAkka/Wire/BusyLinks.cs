using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Akka.Actor;

namespace RaftAkka.Wire;

/// <summary>
/// The actor systems whose connection with this one is busy: messages wait behind bytes that keep moving. The
/// other side is then slow, not silent, and timeouts wait for it. Thread-safe.
/// </summary>
/// <param name="clock">Returns the monotonic time.</param>
internal sealed class BusyLinks(Func<TimeSpan> clock)
{
    private static readonly ConditionalWeakTable<ActorSystem, BusyLinks> BySystem = [];

    // Two systems can have two connections. The one that reported last counts.
    private readonly ConcurrentDictionary<(string Host, int? Port), LinkProgress> _links = [];

    public TimeSpan Now => clock();

    /// <summary>The object that an actor system's transports, servers and clients share.</summary>
    public static BusyLinks Of(ActorSystem system) =>
        BySystem.GetValue(system, static owner => new BusyLinks(() => owner.Scheduler.MonotonicClock));

    public bool Contains(Address peer) => Contains(peer.Host, peer.Port);

    /// <param name="address">A member's address, <c>host:port</c>.</param>
    public bool Contains(string address) =>
        address.LastIndexOf(':') is > 0 and var colon && int.TryParse(address.AsSpan(colon + 1), out var port)
        && Contains(address[..colon], port);

    public void Report(Address peer, LinkProgress link) => _links[(peer.Host, peer.Port)] = link;

    public void Forget(Address peer, LinkProgress link) =>
        _links.TryRemove(KeyValuePair.Create((peer.Host, peer.Port), link));

    private bool Contains(string host, int? port) =>
        _links.TryGetValue((host, port), out var link) && link.IsBusyAt(Now);
}
