using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Remote;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>
/// Knows the members whose connection has closed, and that have not answered since. A crash closes it at
/// once. That of a paused member stays open for as long as its lease; see <c>LinkTimes</c>. Thread-safe.
/// </summary>
internal sealed class ClosedConnections
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<Address, bool> _closed = new();
    private readonly ExtendedActorSystem _system;
    private readonly Akka.Cluster.Cluster _cluster;

    public ClosedConnections(ExtendedActorSystem system)
    {
        (_system, _cluster) = (system, Akka.Cluster.Cluster.Get(system));
        var listener = system.SystemActorOf(
            Props.Create<Listener>(this).WithDeploy(Deploy.Local), "raft-closed-connections");
        system.EventStream.Subscribe(listener, typeof(DisassociatedEvent));
    }

    /// <summary>Is raised when a member's open connection closes.</summary>
    public event Action? Closed;

    public bool HasAny() => !_closed.IsEmpty;

    public bool Contains(Address member) => _closed.ContainsKey(member);

    private bool IsMember(Address address) =>
        !_cluster.IsTerminated && _cluster.State.Members.Any(member => member.Address == address);

    // Two members that dial each other at once have two connections, and one of them may close.
    private async Task WatchAsync(Address address)
    {
        var member = new MemberActors(_system, address, AnswerTimeout);
        while (IsMember(address) && !await member.AnswersAsync().ConfigureAwait(false))
            await Task.Delay(Interval).ConfigureAwait(false);
        _closed.TryRemove(address, out _);
    }

    private void OnDisassociated(Address address)
    {
        if (!IsMember(address) || !_closed.TryAdd(address, true)) return;

        _ = WatchAsync(address);
        Closed?.Invoke();
    }

    private sealed class Listener(ClosedConnections connections) : UntypedActor
    {
        protected override void OnReceive(object message)
        {
            if (message is DisassociatedEvent closed) connections.OnDisassociated(closed.RemoteAddress);
        }
    }
}
