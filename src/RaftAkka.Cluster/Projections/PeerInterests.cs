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
/// An instance joins the cluster before it writes, so its events come after its membership. A worker waits
/// for a member that has listed the class, until that member leaves or is downed. If this process lacks the
/// class, it also waits for a reachable member that is silent, or that has the class and is still starting.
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
        var doubts = await Task.WhenAll(reachable.Select(peer => AskAsync(peer, unlisted, stop)))
            .ConfigureAwait(false);

        var waits = unlisted.ToDictionary(one => one, one => FindWait(one, peers, doubts));
        for (var at = 0; at < events.Length; at++)
            events[at] = events[at] with { Wait = waits.GetValueOrDefault(classes[at]) };
    }

    private static string NameOf(StoredType stored) =>
        stored.Name is "" ? "its class" : $"its class {ProjectionText.Line(stored.Name, bytesMax: 300)}";

    // An instance without the projection is asked again for each page, because it may be about to start it.
    // Returns why the instance cannot yet be ruled out, by class.
    private async Task<Dictionary<StoredType, string>> AskAsync(
        Peer peer, List<StoredType> unlisted, CancellationToken stop)
    {
        var doubts = new Dictionary<StoredType, string>();
        var open = unlisted.Where(one => !peer.Wants.ContainsKey(one)).ToList();
        try
        {
            // While a link is down, dead letters deny every actor. So a denial only counts if it is repeated
            // after the guardian has answered.
            var path = InterestActor.PathOf(peer.Address);
            peer.Actor ??= await FindAsync(path, stop).ConfigureAwait(false);
            if (peer.Actor is null && await FindAsync(path.Parent, stop).ConfigureAwait(false) is null)
                return DoubtSilence();

            peer.Actor ??= await FindAsync(path, stop).ConfigureAwait(false);
            if (peer.Actor is not { } actor) return doubts;

            foreach (var stored in open)
            {
                var answer = await InterestActor.AskAsync(actor, projection, stored, Timeout, stop)
                    .ConfigureAwait(false);
                if (answer is InterestAnswer.Running running) peer.Wants[stored] = Wants(running, stored);
                if (answer is InterestAnswer.Starting)
                    doubts[stored] = $"the instance at {peer.Address} is still starting, and may handle "
                        + $"{NameOf(stored)}. It asks again until that instance has started.";
            }
        }
        catch (AskTimeoutException)
        {
            return DoubtSilence();
        }

        return doubts;

        Dictionary<StoredType, string> DoubtSilence()
        {
            foreach (var stored in open.Where(one => !peer.Wants.ContainsKey(one)))
                doubts[stored] = $"the instance at {peer.Address} has not said whether it handles "
                    + $"{NameOf(stored)}. It continues when that instance answers, or is unreachable.";
            return doubts;
        }
    }

    private async Task<IActorRef?> FindAsync(ActorPath path, CancellationToken stop) =>
        (await system.ActorSelection(path).Ask<ActorIdentity>(new Identify(null), Timeout, stop)
            .ConfigureAwait(false)).Subject;

    // If both must read the event to tell, they can only differ by their lists.
    private bool Wants(InterestAnswer.Running theirs, StoredType stored) =>
        theirs.Interest > types.InterestIn(stored)
        || (theirs.Interest == TypeInterest.Possible && theirs.Listed.Except(types.ListedNames).Any());

    private string? FindWait(StoredType stored, List<Peer> peers, Dictionary<StoredType, string>[] doubts)
    {
        if (peers.Find(peer => peer.Wants.GetValueOrDefault(stored)) is { } wanting)
            return $"the instance at {wanting.Address} may handle {NameOf(stored)}, and this one does not. "
                + "It continues when all instances have the same event types, as after a rollout.";

        // Unlisted classes are common in a cluster of one release, where a restart must not delay a worker.
        return types.Lacks(stored)
            ? doubts.Select(ofPeer => ofPeer.GetValueOrDefault(stored)).OfType<string>().FirstOrDefault()
            : null;
    }

    private sealed record Peer(Address Address)
    {
        public IActorRef? Actor { get; set; }

        /// <summary>Whether it may handle events of a class that this instance passes over.</summary>
        public ConcurrentDictionary<StoredType, bool> Wants { get; } = new();
    }
}
