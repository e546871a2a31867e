using Akka.Actor;
using Akka.Configuration;

namespace RaftAkka.Cluster.Entities;

/// <summary>The settings that entities need. A node of a cluster has them from its start.</summary>
internal static class EntityDefaults
{
    public const string TestMailbox = "akka.actor.mailbox.raft-test-region";

    public static void AddTo(ActorSystem system)
    {
        if (system.Settings.Config.HasPath(TestMailbox)) return;

        system.Settings.InjectTopLevelFallback(ConfigurationFactory.FromResource(
            "RaftAkka.Cluster.Entities.reference.conf", typeof(EntityDefaults).Assembly));
    }
}
