using Akka.Event;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Formation;

/// <summary>
/// Keeps a node from joining until it has reached each member that has survived a broken link. Otherwise the
/// other end would bring the cut back into the cluster at each restart. Nothing shows which new node is that
/// end, since its address may have changed, so all of them check.
/// </summary>
internal sealed class JoinCheck(ILinkedNode node, ILoggingAdapter log)
{
    private readonly HashSet<string> _reached = [];
    private readonly HashSet<string> _dialed = [];
    private volatile string? _obstacle;

    /// <summary>Names the member that has not answered; null if there is none. Thread-safe.</summary>
    public string? Obstacle => _obstacle;

    /// <summary>Whether a member has never answered. After the join, that member has gone.</summary>
    public bool HasMissedPeer => !_reached.IsSupersetOf(_dialed);

    public async Task<bool> PassesAsync(RosterView view)
    {
        var open = view.ActiveMembers.Intersect(view.Survivors).Except(_reached).ToList();

        // The others may be members of the cluster from which this store was copied.
        var dialed = open.FindAll(view.Answering.Contains);
        var answers = await Task.WhenAll(dialed.Select(node.ReachesAsync)).ConfigureAwait(false);
        _dialed.UnionWith(dialed);
        _reached.UnionWith(dialed.Where((_, at) => answers[at]));

        var obstacle = ObstacleOf([.. dialed.Except(_reached)]);
        if (obstacle is not null && obstacle != _obstacle) log.Warning(LogId.JoinDelayed, "{0}", obstacle);
        _obstacle = obstacle;
        return _reached.IsSupersetOf(open);
    }

    private static string? ObstacleOf(string[] silent) => silent is []
        ? null
        : $"This node gets no answer from {string.Join(" or ", silent)}, which has had a broken link before. "
            + "It stays out of the Akka cluster until that member answers or is gone. Check the network "
            + "between them.";
}
