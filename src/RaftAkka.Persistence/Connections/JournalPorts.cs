using Akka.Actor;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Settings;
using RaftAkka.Tcp;

namespace RaftAkka.Persistence.Connections;

/// <summary>Checks that the Raft port is secured, before a non-embedded journal starts.</summary>
internal static class JournalPorts
{
    /// <returns>The plan, with the TLS rule that its server applies at startup.</returns>
    /// <exception cref="RaftConfigurationException">A security setting would be ignored.</exception>
    public static GroupPlan Check(ActorSystem application, string plugin, GroupPlan plan)
    {
        var config = plan.Client.Config;
        var rule = TlsRule.InHocon(config, plugin);
        rule = rule with
        {
            Cure = JournalAdvice.In(
                TlsRule.UseSecret($"{plugin}.secret, or in Secret in the section of WithRaftPersistence")),
            OptOut = $"{rule.OptOut} (in that section, Tls:Enabled=false)",
        };
        UnreadSecrets.Refuse(UnreadSecrets.ServicesOf(application), own: null, config, rule.Cure);
        TopLevelTls.Check(application, config, plugin);
        ApplicationPorts.Watch(application, config);
        return plan with { Tls = rule };
    }
}
