using Akka.Actor;

namespace RaftAkka.Cluster.Aggregates.Sharding;

/// <summary>Finds the settings of Akka with which shards may get no home.</summary>
internal static class ShardingWarnings
{
    private const string FrameSize = "akka.remote.dot-netty.tcp.maximum-frame-size";

    public static string? OfMinimumMembers(ActorSystem system, string role)
    {
        var settings = Akka.Cluster.Cluster.Get(system).Settings;
        var (setting, minimum) = role is ""
            ? ("akka.cluster.min-nr-of-members", settings.MinNrOfMembers)
            : ($"akka.cluster.role.{role}.min-nr-of-members",
                settings.MinNrOfMembersOfRole.GetValueOrDefault(role, 1));
        return minimum > 1
            ? $"{setting} is {minimum}. After the oldest instance has stopped, Akka gives no shard of an "
                + $"aggregate a home until {minimum} instances run again. Remove the setting: RaftAkka forms "
                + "only one cluster without it."
            : null;
    }

    // The coordinator's state has the region's full path for each shard, and travels in one frame.
    public static string? OfFrameSize(ActorSystem system, AggregateRegistration aggregate, AkkaRegion region)
    {
        var path = $"{Akka.Cluster.Cluster.Get(system).SelfAddress}/system/{region.Path}";
        var (shards, frame) = (aggregate.Options.Shards, system.Settings.Config.GetByteSize(FrameSize));
        return shards * path.Length > 0.8 * frame
            ? $"The places of the {shards} shards of the aggregate '{aggregate.Name}' take about "
                + $"{shards * path.Length} bytes, and {FrameSize} is {frame}. Akka gives no more shards a "
                + "home than fit one frame. Raise that setting at all instances, or lower Shards."
            : null;
    }
}
