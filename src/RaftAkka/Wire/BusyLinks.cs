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

    public bool Contains(Address peer) =>
        _links.TryGetValue((peer.Host, peer.Port), out var link) && link.IsBusyAt(Now);

    public void Report(Address peer, LinkProgress link) => _links[(peer.Host, peer.Port)] = link;

    public void Forget(Address peer, LinkProgress link) =>
        _links.TryRemove(KeyValuePair.Create((peer.Host, peer.Port), link));
}
