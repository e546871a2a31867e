using Akka.Actor;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Systems;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Cluster.Groups;

/// <summary>Checks, before a node's groups start, what protects Raft's port and Akka.Remote's.</summary>
internal static class ClusterPorts
{
    private const string UseSecret =
        "Make a secret with 'raftakka secret', and give it to all instances in RaftCluster:Secret (in HOCON, "
        + $"{ClusterPlan.Section}.secret), which secures both ports.";

    /// <exception cref="RaftConfigurationException">A port lacks the protection that is set.</exception>
    public static void Check(ActorSystem system, ClusterPlan plan, GroupPlan journal, GroupPlan store)
    {
        var ports = new ApplicationPorts(system, journal.Client.Config, journal.Server?.Settings)
        {
            OwnsServers = true,
            IsEmbedded = plan.IsEmbedded,
            CureOfRaft = $"{UseSecret} For certificates instead, set RaftCluster:Tls or "
                + $"{ClusterPlan.Section}.tls.",
            CureOfRemoting = $"{UseSecret} For certificates instead, set UseRaftTransport, and add the "
                + "section raft.tls at the top level of the application's HOCON, too.",
        };
        RequireSameSecret(system, ports.Remoting, journal, store);
        if (plan.IsEmbedded && StaysOnLoopback(system)) return;

        SettingWarnings.Log(system, TlsSettings.Warnings(system.Settings.Config).Select(MessageText.Line));
        var open = OpenAmong(ports, store);
        if (open.Count > 0 && plan.RequiresTls is true && !plan.IsEmbedded)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"RequireTls is on, but there is no TLS on {string.Join(" and on ", open)}. {UseSecret} In a "
                + "private network that needs no TLS, set RaftCluster:RequireTls to false.",
            ]);

        ports.Watch();
        if (plan.RequiresTls is true && ports.Remoting is { Protection: Protection.Unknown })
            ports.Warn(
                "RequireTls is on, but RaftAkka cannot tell whether Akka.Remote's port "
                + $"{ports.Remoting.Address} has TLS, because it has a transport of the application's own. "
                + "Check that transport.");

        // Otherwise the warnings above have named each open port.
        var hasNoTls = !GroupsHaveTls(ports, store) && ports.Remoting is { HasTls: false }
            && !TlsSettings.IsOn(system.Settings.Config);
        if (hasNoTls && open.Count > 0 && plan.RequiresTls is not false && !StaysOnLoopback(system))
            ports.Warn(
                $"There is no TLS on {string.Join(" and on ", open)}, so everyone who can connect may read "
                + $"and change all data. {UseSecret} If only trusted machines reach the ports, set "
                + "RaftCluster:RequireTls to false.");
    }

    private static List<string> OpenAmong(ApplicationPorts ports, GroupPlan store)
    {
        var open = new List<string>();
        if (!ports.IsEmbedded && !GroupsHaveTls(ports, store)) open.Add(ports.RaftPort);
        if (ports.Remoting is { Protection: Protection.None })
            open.Add($"Akka.Remote's port {ports.Remoting.Address}");
        return open;
    }

    private static bool GroupsHaveTls(ApplicationPorts ports, GroupPlan store) =>
        ports.RaftHasTls && TlsSettings.IsOn(store.Client.Config);

    // Unless the application chooses others, Akka.Remote has the hosts of Raft's port.
    private static bool StaysOnLoopback(ActorSystem system)
    {
        var tcp = new SettingReader(system.Settings.Config.GetValue("akka.remote.dot-netty.tcp"), "", []);
        var bound = tcp.Text("hostname") ?? "0.0.0.0";
        return IsLoopback(bound) && IsLoopback(tcp.Text("public-hostname") ?? bound);

        static bool IsLoopback(string host) => Addresses.IsLoopback($"{HostNames.InAddress(host)}:1");
    }

    // WithRaftCluster gives Akka.Remote the secret, but it cannot know of HOCON that is added after it.
    private static void RequireSameSecret(
        ActorSystem system, RemotingPort? remoting, GroupPlan journal, GroupPlan store)
    {
        var secrets = TlsSettings.From(store.Client.Config)?.Fingerprints ?? "";
        if ((TlsSettings.From(journal.Client.Config)?.Fingerprints ?? "") != secrets)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"{RaftPersistence.JournalPluginId} has a secret of its own, but both ports need the same "
                + $"one. Set it only in {ClusterPlan.Section}.",
            ]);

        var ofRemoting = remoting is { Protection: Protection.TlsOfRaft }
            ? TlsSettings.From(system.Settings.Config)!.Fingerprints
            : "";
        if (ofRemoting != secrets)
            throw new RaftConfigurationException(ClusterPlan.Owner, [
                $"Akka.Remote's port {remoting?.Address} does not have the same secret as Raft's. With "
                + "WithRaftCluster, add the HOCON with the secret before that call, and choose no other "
                + "transport. Without it, set only raft.secret, at the top level, and "
                + "akka.remote.dot-netty.tcp.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\".",
            ]);
    }
}
