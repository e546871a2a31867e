using Akka.Cluster;

namespace RaftAkka.Cluster.Formation;

/// <summary>Keeps a leaving node in the cluster until the older members have seen that it exits.</summary>
/// <remarks>
/// In a cluster of up to eight, each write of a shard coordinator needs replies from all members. Akka
/// excludes members that the coordinator knows to be exiting when the write begins. But a member stops
/// replying as soon as it knows that it is exiting. A shorter write timeout would instead fail every write on
/// a slow link.
/// </remarks>
internal static class ExitWait
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>
    /// An extra wait, because a member acknowledges the gossip before its replicator reads it, and a write
    /// can begin in between.
    /// </summary>
    public static readonly TimeSpan Margin = TimeSpan.FromMilliseconds(200);

    public static Task AwaitSeenAsync(Akka.Cluster.Cluster cluster, TimeProvider time) => AwaitSeenAsync(
        () => !cluster.IsTerminated && IsUnseen(cluster.SelfUniqueAddress, cluster.State), time);

    public static async Task AwaitSeenAsync(Func<bool> isUnseen, TimeProvider time)
    {
        if (!isUnseen()) return;

        do await Task.Delay(PollInterval, time).ConfigureAwait(false);
        while (isUnseen());
        await Task.Delay(Margin, time).ConfigureAwait(false);
    }

    // Only older members matter: a coordinator runs on the oldest member of its role, and a younger member
    // takes over only after it has seen the exit.
    private static bool IsUnseen(UniqueAddress address, ClusterEvent.CurrentClusterState state) =>
        state.Members.FirstOrDefault(member => member.UniqueAddress == address)
            is { Status: not MemberStatus.Down } self
        && state.Members.Any(other =>
            other.Status is MemberStatus.Up or MemberStatus.Leaving && other.IsOlderThan(self)
            && !state.Unreachable.Contains(other)
            && !(self.Status == MemberStatus.Exiting && state.SeenBy.Contains(other.Address)));
}
