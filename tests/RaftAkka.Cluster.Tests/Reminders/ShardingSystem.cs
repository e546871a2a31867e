using Akka.Cluster.Sharding;
using Akka.Configuration;
using RaftAkka.TestKit;

namespace RaftAkka.Cluster.Tests.Reminders;

/// <summary>An Akka cluster of one node, in the time of the test kit.</summary>
[Needs(Need.Sockets)]
public sealed class ShardingSystem : PatientTestKit
{
    public ShardingSystem()
        : base(ConfigurationFactory.ParseString(
            """
            akka {
              loglevel = WARNING, stdout-loglevel = OFF, loggers = []
              raft-reminders { min-backoff = 1 hour, max-rate = 50000 }
              actor.provider = cluster
              remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }
              cluster.sharding.retry-interval = 100 ms
              coordinated-shutdown.run-by-actor-system-terminate = off
            }
            """).WithFallback(PatientApplication.Journal)
            .WithFallback(JournalTestKit.Config()).WithFallback(ClusterSharding.DefaultConfig()))
    {
        var cluster = Akka.Cluster.Cluster.Get(Sys);
        cluster.Join(cluster.SelfAddress);
    }
}
