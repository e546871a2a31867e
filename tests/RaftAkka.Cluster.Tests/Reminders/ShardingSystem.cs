using Akka.Cluster.Sharding;
using Akka.Configuration;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>An Akka cluster of one node, in the time of the test kit.</summary>
public sealed class ShardingSystem : Akka.TestKit.Xunit2.TestKit
{
    public ShardingSystem()
        : base(ConfigurationFactory.ParseString(
            """
            akka {
              loglevel = WARNING, stdout-loglevel = OFF, loggers = []
              test.single-expect-default = 60 s
              raft-reminders { min-backoff = 1 hour, max-rate = 50000 }
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
              cluster.sharding.retry-interval = 100 ms
              coordinated-shutdown.run-by-actor-system-terminate = off
            }
            """).WithFallback(JournalTestKit.Config()).WithFallback(ClusterSharding.DefaultConfig()))
    {
        var cluster = Akka.Cluster.Cluster.Get(Sys);
        cluster.Join(cluster.SelfAddress);
    }
}
