using Akka.Cluster.Hosting;
using Akka.Configuration;
using Akka.Discovery;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Groups;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Hocon;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;

namespace RaftAkka.Cluster;

/// <summary>
/// Adds a cluster in <c>AddAkka</c>. Mistakes make the start fail with a <see
/// cref="RaftConfigurationException"/> that lists them.
/// </summary>
public static class RaftClusterHosting
{
    /// <summary>For development: a cluster of one node, with embedded servers.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="dataDirectory">The directory. It is created if it is missing.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftCluster(
        this AkkaConfigurationBuilder builder, string dataDirectory)
    {
        ArgumentException.ThrowIfNullOrEmpty(dataDirectory);
        return builder.WithRaftCluster(options => options.DataDirectory = dataDirectory);
    }

    /// <summary>Gives a node the journal, the lease, reminders and its Akka cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="dataDirectory">The directory of this node's servers. A client does not use it.</param>
    /// <param name="servers">The servers' addresses, with commas between them; the same on all nodes.</param>
    /// <param name="address">This node's address; null for the entry that names this machine.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftCluster(
        this AkkaConfigurationBuilder builder, string dataDirectory, string servers, string? address = null)
    {
        // Reject empty arguments. Otherwise an unset variable would turn a server into a client, or each
        // instance into a cluster of its own.
        if (string.IsNullOrWhiteSpace(dataDirectory))
            throw new ArgumentException(
                "The data directory is missing. For a node that is always a client, call "
                + "WithRaftCluster(options => options.Servers.Add(servers)).", nameof(dataDirectory));
        ArgumentNullException.ThrowIfNull(servers);
        if (ServerList.Split([servers]).Count == 0)
            throw new ArgumentException("The list of servers is empty.", nameof(servers));

        return builder.WithRaftCluster(options =>
        {
            (options.DataDirectory, options.Address) = (dataDirectory, address);
            options.Servers.Add(servers);
        });
    }

    /// <summary>Gives a node the journal, the lease, reminders and its Akka cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configuration">The root configuration, which provides the order of its sources.</param>
    /// <param name="sectionName">
    /// The path of the section, such as <c>RaftCluster</c>. It has the same keys as in the overload that
    /// takes a section.
    /// </param>
    /// <param name="configure">Changes the options afterwards; null to leave them.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">The configuration is no <c>IConfigurationRoot</c>.</exception>
    public static AkkaConfigurationBuilder WithRaftCluster(
        this AkkaConfigurationBuilder builder, IConfiguration configuration, string sectionName,
        Action<RaftClusterOptions>? configure = null)
    {
        var section = WholeConfiguration.SectionOf(configuration, sectionName);
        return builder.WithRaftCluster(options =>
        {
            builder.AddSetup(options.Read(section, configuration));
            configure?.Invoke(options);
        });
    }

    /// <summary>Gives a node the journal, the lease, reminders and its Akka cluster.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="section">
    /// Its keys are named like the properties of <see cref="RaftClusterOptions"/> and
    /// <see cref="RaftNodeSettings"/>, and below <c>Client</c> like those of
    /// <see cref="RaftClientSettings"/>. It also takes <c>Tls</c> and <c>StopDelay</c>.
    /// </param>
    /// <param name="configure">Changes the options afterwards; null to leave them.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftCluster(
        this AkkaConfigurationBuilder builder, IConfigurationSection section,
        Action<RaftClusterOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(section);
        return builder.WithRaftCluster(options =>
        {
            builder.AddSetup(options.Read(section));
            configure?.Invoke(options);
        });
    }

    /// <summary>
    /// Gives a node the journal, the lease, reminders and its Akka cluster. Akka.Remote gets a free port on
    /// this node's host, unless you call <c>WithRemoting</c>. Add HOCON with addresses before this call.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configure">Sets the options; null if all come from HOCON.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftCluster(
        this AkkaConfigurationBuilder builder, Action<RaftClusterOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        HoconCycles.Refuse(builder.Configuration.GetOrElse(Config.Empty));
        var options = new RaftClusterOptions();
        if (!Inspection.IsRunning) configure?.Invoke(options);
        builder.AddHocon(options.Values.At(ClusterPlan.Section), HoconAddMode.Prepend);

        var section = new ClusterSection(builder.Configuration.Value);
        var location = new NodeLocation(section);
        builder.AddSetup(location).AddHocon(location.Published, HoconAddMode.Prepend);
        if (location.DataDirectory is { } directory)
            builder.AddHocon(
                DurableStore.SettingsFor(builder.Configuration.Value, directory), HoconAddMode.Prepend);
        if (location.IsEmbedded) builder.AddHocon(LoneNode.BreakerSettings, HoconAddMode.Append);
        if (location.HasOnlyIPv6())
            builder.AddHocon("akka.remote.dot-netty.tcp.dns-use-ipv6 = true", HoconAddMode.Append);
        ApplicationTransport.AddTo(builder, section, options.UseRaftTransport);
        if (location.IsEmbedded) ApplicationTransport.CloseUnlessChosen(builder, options.UseRaftTransport);
        DeclareServers(builder, location);
        var (bound, reached) = location.RemotingHosts();
        var published = bound == reached ? "" : $", public-hostname = \"{reached}\"";
        return builder
            .AddHocon(
                $$"""akka.remote.dot-netty.tcp { hostname = "{{bound}}", port = 0{{published}} }""",
                HoconAddMode.Append)
            .WithRaftFormation()
            .WithExtension<RaftClusterProvider>()   // Afterwards, so that the servers' start holds SIGTERM.
            .WithRaftPersistence(journal => journal.Journal = options.Journal)
            .WithReminders()
            .WithAggregates()
            .WithStart((system, _) =>
            {
                if (location.IsEmbedded && !RaftCluster.Get(system).IsEmbedded)
                    throw new RaftConfigurationException(ClusterPlan.Owner, [
                        "raft.servers was added after WithRaftCluster, which has given Akka.Remote a "
                        + "loopback address. Add the HOCON before that call.",
                    ]);
            });
    }

    private static void DeclareServers(AkkaConfigurationBuilder builder, NodeLocation location)
    {
        new DeclaredGroups(Foresee) { JournalPluginId = RaftPersistence.JournalPluginId }.AddTo(builder);

        RaftNodeSettings?[] Foresee(IServiceProvider services, Config hocon, ConfigFiles files)
        {
            // The builder does not expose the system's name, so use a placeholder. The name is only the
            // default cluster name, which affects neither the groups nor their directories.
            var plan = new ClusterPlan(hocon, systemName: JournalDefaults.ClusterId, location, files);
            return [plan.PlanStore().Server?.Settings, plan.PlanJournal(Config.Empty).Server?.Settings];
        }
    }

    /// <summary>
    /// Forms Akka.Cluster without seed nodes, in the store of <c>WithRaftLease</c>. It makes singletons and
    /// shards use the lease, and adds the health check <c>raft-cluster</c>. <c>WithRaftCluster</c> calls it.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftFormation(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);

        // An earlier WithClustering or WithShardRegion has added Akka's defaults, which would hide ours.
        var ours = RaftFormation.DefaultConfiguration();
        var present = builder.Configuration.GetOrElse(Config.Empty);
        var hidden = HoconTree.Leaves(ours.GetValue("akka"), "akka")
            .Where(leaf => AkkaDefaults.Provide(present, leaf.Path));
        return builder
            .AddHocon(HoconTree.FromPaths(hidden).ToConfig(), HoconAddMode.Prepend)
            .AddHocon(ours, HoconAddMode.Append)
            .WithClustering()
            .WithStart((system, _) => RaftFormation.Get(system))
            .WithLifetime();
    }

    /// <summary>
    /// Makes <see cref="RaftServiceDiscovery"/> the default of Akka.Discovery, and announces this node. It
    /// needs <c>WithRaftCluster</c> or <c>WithRaftLease</c>.
    /// </summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <returns>The same builder.</returns>
    public static AkkaConfigurationBuilder WithRaftDiscovery(this AkkaConfigurationBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var defaults = ConfigSections.Part(RaftFormation.DefaultConfiguration(), "akka.discovery");
        return builder
            .AddHocon("akka.discovery.method = raft", HoconAddMode.Prepend)
            .AddHocon(defaults, HoconAddMode.Append)
            .WithStart((system, _) => Discovery.Get(system).LoadServiceDiscovery("raft"));
    }
}
