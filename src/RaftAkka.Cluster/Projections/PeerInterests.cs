using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Cluster;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;

namespace RaftAkka.Cluster.Projections;

/// <summary>
/// Finds the events that the same projection would handle on another instance, as during a deploy that adds a
/// class to its event types. A worker must not pass over those, because all releases share one offset.
/// Thread-safe.
/// </summary>
/// <remarks>
/// An instance joins the cluster before it writes, so its events come after its membership. Instances of one
/// release never wait for each other, so each wait ends with the rollout or with its rollback.
/// </remarks>
internal sealed class PeerInterests(ActorSystem system, string projection, EventTypeFilter types)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly ConcurrentDictionary<UniqueAddress, Peer> _peers = new();

    /// <summary>Sets <see cref="PendingEvent.Wait"/>. Call it after the events were read.</summary>
    public async Task MarkAsync(PendingEvent[] events, CancellationToken stop)
    {
        var cluster = Akka.Cluster.Cluster.Get(system);
        var state = cluster.State;
        var live = state.Members.Where(member => member.Address != cluster.SelfAddress)
            .Where(member => member.Status is not (MemberStatus.Exiting or MemberStatus.Down)).ToList();
        foreach (var gone in _peers.Keys.Except(live.Select(member => member.UniqueAddress)))
            _peers.TryRemove(gone, out _);
        if (live is []) return;

        var classes = Array.ConvertAll(events, one => types.ClassOf(one.Record.Span));
        var unlisted = classes.Distinct().Where(one => types.InterestIn(one) != TypeInterest.Listed).ToList();
        if (unlisted is []) return;

        var peers = live.ConvertAll(one => _peers.GetOrAdd(one.UniqueAddress, new Peer(one.Address)));
        var reachable = peers.Where(peer => !state.Unreachable.Any(member => member.Address == peer.Address));
        await Task.WhenAll(reachable.Select(peer => AskAsync(peer, unlisted, stop))).ConfigureAwait(false);

        var waits = unlisted.ToDictionary(
            one => one, one => peers.Select(peer => FindWait(peer, one)).OfType<string>().FirstOrDefault());
        for (var at = 0; at < events.Length; at++)
            events[at] = events[at] with { Wait = waits.GetValueOrDefault(classes[at]) };
    }

    private static string NameOf(StoredType stored) =>
        stored.Name is "" ? "its class" : $"its class {ProjectionText.Line(stored.Name, bytesMax: 300)}";

    // An instance without the projection is asked again for each page, because it may be about to start it.
    private async Task AskAsync(Peer peer, List<StoredType> unlisted, CancellationToken stop)
    {
        try
        {
            var path = InterestActor.PathOf(peer.Address, projection);
            var actor = peer.Actor ?? (await system.ActorSelection(path)
                .Ask<ActorIdentity>(new Identify(null), Timeout, stop).ConfigureAwait(false)).Subject;
            if (actor is null)
            {
                peer.HasLacked = true;
                return;
            }

            peer.Actor = actor;
            foreach (var stored in unlisted.Where(one => !peer.Wants.ContainsKey(one)))
            {
                var (theirs, listed) =
                    await InterestActor.AskAsync(actor, stored, Timeout, stop).ConfigureAwait(false);

                // If both must read the event to tell, they can only differ by their lists.
                peer.Wants[stored] = theirs > types.InterestIn(stored)
                    || (theirs == TypeInterest.Possible && listed.Except(types.ListedNames).Any());
            }
        }
        catch (AskTimeoutException)
        {
            // Its earlier answers stay.
        }
    }

    private static string? FindWait(Peer peer, StoredType stored)
    {
        if (peer is { HasLacked: true, Actor: null }) return null;
        if (!peer.Wants.TryGetValue(stored, out var wants))
            return $"the instance at {peer.Address} has not said whether it handles {NameOf(stored)}. It "
                + "continues when that instance answers, or is removed from the cluster.";

        return wants
            ? $"the instance at {peer.Address} may handle {NameOf(stored)}, and this one does not. It "
                + "continues when all instances have the same event types, as after a rollout."
            : null;
    }

    private sealed record Peer(Address Address)
    {
        public IActorRef? Actor { get; set; }

        /// <summary>Whether it has ever lacked the actor, as an instance of 0.7.0 does.</summary>
        public bool HasLacked { get; set; }

        /// <summary>Whether it may handle events of a class that this instance passes over.</summary>
        public ConcurrentDictionary<StoredType, bool> Wants { get; } = new();
    }
}
