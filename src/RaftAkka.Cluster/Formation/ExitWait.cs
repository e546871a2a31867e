using Akka.Cluster;

namespace RaftAkka.Cluster.Formation;

/// <summary>Keeps a leaving node in the cluster until the older members have seen that it exits.</summary>
/// <remarks>
/// In a cluster of up to eight, each write of a shard coordinator needs the answers of all members. Akka
/// leaves out those that the coordinator knows to be exiting when the write begins. But a member stops to
/// answer as soon as it knows that itself. A shorter timeout would fail every write on a slow link.
/// </remarks>
internal static class ExitWait
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A member confirms the gossip before its replicator reads it, so a write can follow.</summary>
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

    // A coordinator runs on the oldest member of its role. A younger one takes over after seeing the exit.
    private static bool IsUnseen(UniqueAddress address, ClusterEvent.CurrentClusterState state) =>
        state.Members.FirstOrDefault(member => member.UniqueAddress == address)
            is { Status: not MemberStatus.Down } self
        && state.Members.Any(other =>
            other.Status is MemberStatus.Up or MemberStatus.Leaving && other.IsOlderThan(self)
            && !state.Unreachable.Contains(other)
            && !(self.Status == MemberStatus.Exiting && state.SeenBy.Contains(other.Address)));
}
