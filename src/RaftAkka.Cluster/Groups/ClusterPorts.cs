using Akka.Actor;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// Checks that the Raft and Akka.Remote ports are secured, before the node's Raft groups start.
/// </summary>
internal static class ClusterPorts
{
    /// <returns>The two plans, with the cluster's rule for port protection.</returns>
    /// <exception cref="RaftConfigurationException">A port lacks protection.</exception>
    public static (GroupPlan Journal, GroupPlan Store) Check(
        ActorSystem system, ClusterPlan plan, GroupPlan journal, GroupPlan store)
    {
        RequireSameSecret(system, journal, store);
        var section = system.Settings.Setup.Get<SectionCheck>() is { HasValue: true } read
            ? read.Value.Path
            : null;
        var rule = RuleOf(system, section, hasOptedOut: !plan.RequiresTls);
        rule = rule with { Cure = JournalAdvice.In(rule.Cure) };
        var open = RemotingPorts.OpenIn(system).ToList();
        if (!plan.IsEmbedded)
        {
            var (services, config) = (UnreadSecrets.ServicesOf(system), store.Client.Config);
            UnreadSecrets.Refuse(services, [UnreadSecrets.OfCluster], section, config, rule.Cure);
            UnreadSecrets.Refuse(services, section, config, rule.Cure);
            TopLevelTls.Check(system, config, ClusterPlan.Section);
            if (plan.RequiresTls && open is [var port, ..] && TlsSettings.IsOn(system.Settings.Config))
                throw new RaftConfigurationException(ClusterPlan.Owner, [
                    $"{port.Name} {port.Gap}, because Akka's own transport ignores raft.tls. Set "
                    + $"UseRaftTransport. If raft.tls is meant for something else, set {rule.OptOut}.",
                ]);

            open.InsertRange(0, ((ServerPlan?[])[journal.Server, store.Server]).OfType<ServerPlan>()
                .SelectMany(server => OpenPort.OfServer(server.Settings, server.Config)));
        }

        rule.Require($"The actor system '{system.Name}'", open.DistinctBy(port => port.Name));
        ApplicationPorts.Watch(system, journal.Client.Config);
        return (journal with { Tls = rule }, store with { Tls = rule });
    }

    private static TlsRule RuleOf(ActorSystem system, string? section, bool hasOptedOut)
    {
        if (section is not null)
            return new(TlsRule.UseSecret($"{section}:Secret"), $"{section}:RequireTls=false", hasOptedOut);

        return system.Settings.Setup.Get<NodeLocation>().HasValue
            ? new(
                $"{TlsRule.UseSecret("the option Secret")} This call of WithRaftCluster reads no variables "
                + "such as RaftCluster__Secret, but WithRaftCluster(configuration, \"RaftCluster\") does.",
                "the option RequireTls to false", hasOptedOut)
            : TlsRule.InSharedSystem(system.Settings.Config) with
            {
                OptOut = $"{ClusterPlan.Section}.{ClusterPlan.RequireTls} = off",
                HasOptedOut = hasOptedOut,
            };
    }

    // WithRaftCluster gives Akka.Remote the secret, but it cannot know of HOCON that is added after it.
    private static void RequireSameSecret(ActorSystem system, GroupPlan journal, GroupPlan store)
    {
        var secrets = TlsSettings.From(store.Client.Config)?.Fingerprints ?? "";
        if ((TlsSettings.From(journal.Client.Config)?.Fingerprints ?? "") != secrets)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"{RaftPersistence.JournalPluginId} has a secret of its own, but both ports need the same "
                + $"one. Set it only in {ClusterPlan.Section}.",
            ]);

        var ofRemoting = RemotingPorts.HasOwnTransport(system)
            ? TlsSettings.From(system.Settings.Config)?.Fingerprints ?? ""
            : "";
        if (ofRemoting != secrets)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                "Akka.Remote's port does not have the same secret as Raft's. With WithRaftCluster, add the "
                + "HOCON with the secret before that call, and choose no other transport. Without it, set "
                + $"only raft.secret, at the top level, and {TcpSettings.OwnTransport}.",
            ]);
    }
}
