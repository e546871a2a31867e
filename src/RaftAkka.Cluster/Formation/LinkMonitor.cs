using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Reports a member's broken links, and evicts its peer if theirs is the only one and stays broken. Akka's
/// resolver would down both ends, and with them two of three Raft servers.
/// </summary>
/// <remarks>
/// Only the spared end evicts, so the write proves that this end reaches the store despite the cut. If it
/// does not, its lease expires, and the other end stays. If it is stopping, it evicts itself instead.
/// </remarks>
internal sealed class LinkMonitor(
    ILinkedNode node, Roster roster, TimeSpan evictionDelay, TimeProvider time, ILoggingAdapter log)
{
    private Dictionary<string, long> _brokenSince = [];

    // In a cluster of more than ten, only one end of a link may send heartbeats.
    private string[] _missedBy = [];

    // The other end of the cluster's only broken link at the last step, if this node was an end.
    private string? _peer;

    /// <summary>
    /// Times this node's broken links. Call it before the store is read: the resolver's time also runs while
    /// the store does not answer.
    /// </summary>
    public void Observe()
    {
        var now = time.GetTimestamp();
        _brokenSince = node.Missed.Union(_missedBy)
            .ToDictionary(peer => peer, peer => _brokenSince.GetValueOrDefault(peer, now));
    }

    public async Task StepAsync(RosterView view)
    {
        // The peer has ended without an eviction, as when the cut has also kept it from the store.
        if (_peer is not null && !view.ActiveMembers.Contains(_peer) && !view.Survivors.Contains(node.Name))
            await roster.MarkSurvivorAsync().ConfigureAwait(false);

        var link = BrokenLink.OnlyOneAmong(view.Links);
        _peer = link?.PeerOf(node.Name);
        _missedBy = [.. view.Links.Where(member => member.Misses(node.Name)).Select(member => member.Name)];

        var report = new LinkReport(node.HostsServer, node.Missed);
        if (report.Text != view.Links.Single(member => member.Name == node.Name).Report?.Text)
            await roster.ReportAsync(report).ConfigureAwait(false);
        else if (link?.Spared == node.Name && HasLasted(link.Evicted))
            await EvictAsync(link.Evicted).ConfigureAwait(false);
    }

    private bool HasLasted(string peer) =>
        _brokenSince.TryGetValue(peer, out var since) && time.GetElapsedTime(since) >= evictionDelay;

    private async Task EvictAsync(string peer)
    {
        // A node cannot leave in order while a link is broken, but it ends anyway. So its peer must stay.
        var link = node.IsStopping
            ? new BrokenLink(Spared: peer, Evicted: node.Name)
            : new BrokenLink(Spared: node.Name, Evicted: peer);
        if (!await roster.EvictEndAsync(link).ConfigureAwait(false)) return;

        log.Warning(
            LogId.PeerEvicted,
            "Heartbeats between this node and {0} have failed for over {1} s, and no member reports another "
            + "broken link. This node has evicted {2}, so that Akka's resolver does not down both. "
            + "Check the network between them.", peer, evictionDelay.TotalSeconds, link.Evicted);
    }
}
