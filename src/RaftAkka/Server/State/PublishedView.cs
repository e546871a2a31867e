using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.Messages;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>
/// This server's view of the cluster: the leader and the members. The node, and through it every client, is
/// notified of each change.
/// </summary>
/// <param name="members">The members in the settings.</param>
/// <param name="observer">The actor to notify.</param>
/// <param name="events">Logs changes of leader.</param>
/// <param name="metrics">Counts changes of leader.</param>
internal sealed class PublishedView(
    IReadOnlyList<MemberAddress> members, IActorRef observer, ServerEvents events, ServerMetrics metrics)
{
    private readonly List<IActorRef> _shutdownWaiters = [];
    private (Term Term, ServerId Leader)? _latestLeader;
    private string _obstacle = "";

    public ClusterView Current { get; private set; } = ClusterView.Empty with { Members = members, Founding = FoundingId.None };

    public FoundingId Founding => Current.Founding.GetValueOrDefault();

    /// <summary>The lowest feature level among the members, according to the latest leader.</summary>
    public byte SharedLevel { get; set; }

    /// <summary>The leader of the current term, even if it is silent now (§5.2); null if unknown.</summary>
    public ServerId? LeaderOf(Term term) => _latestLeader is var (latest, leader) && latest == term ? leader : null;

    public void PublishLeader(Term term, ServerId? leader)
    {
        if (Current.Term == term && Current.Leader == leader) return;

        if (leader is { } known) _latestLeader = (term, known);
        Current = Current with { Term = term, Leader = leader };
        Notify();
        events.LeaderChanged(leader);
        if (leader is not null) metrics.LeaderChanged();
        if (leader is not null) ReleaseShutdown();   // Also if this server leads again after a failed transfer.
    }

    /// <param name="members">The members and their addresses.</param>
    /// <param name="withheld">The other members.</param>
    /// <param name="index">The index of their configuration entry; 0 if they come from the settings.</param>
    public void PublishMembers(IReadOnlyList<MemberAddress> members, IReadOnlyList<RosterEntry> withheld, LogIndex index)
    {
        Current = Current with { Members = members, Withheld = withheld, MembersIndex = index };
        Notify();
    }

    public void PublishFounding(FoundingId founding)
    {
        if (founding == Founding) return;

        Current = Current with { Founding = founding };
        Notify();
    }

    /// <param name="obstacle">As <see cref="ViewChanged.Obstacle"/>.</param>
    public void PublishObstacle(string obstacle)
    {
        if (_obstacle == obstacle) return;

        _obstacle = obstacle;
        Notify();
    }

    /// <summary>
    /// Delays the node's shutdown until the clients know the next leader, or until this server cannot learn
    /// of one. The node then gets <see cref="ReadyToStop"/>.
    /// </summary>
    public void DelayShutdown(IActorRef node) => _shutdownWaiters.Add(node);

    public void ReleaseShutdown()
    {
        foreach (var waiter in _shutdownWaiters) waiter.Tell(ReadyToStop.Instance);
        _shutdownWaiters.Clear();
    }

    private void Notify() => observer.Tell(new ViewChanged(Current) { Obstacle = _obstacle });
}
