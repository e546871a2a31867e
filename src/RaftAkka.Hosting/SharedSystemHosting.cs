using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Akka.Remote.Hosting;
using Microsoft.Extensions.Configuration;
using RaftAkka.Hosting.Plans;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Hosting;

/// <summary>
/// Hosts Raft servers and clients in the application's own actor system. Most applications use <see cref="RaftServices"/>
/// or <see cref="RaftHosting"/> instead. Here, Raft shares the remoting, dispatchers and settings of the application, and only adds a
/// serializer for its own messages. At the start, it logs the other settings that it needs.
/// </summary>
/// <remarks>
/// The <c>raft</c> section of the application's HOCON is the fallback for the options. Add required settings
/// and addresses before these calls. A second server or client of the same group makes the start fail with an
/// <see cref="InvalidOperationException"/>.
/// </remarks>
public static class SharedSystemHosting
{
    /// <summary>
    /// Hosts a server in this actor system. Its actor is <c>/user/GROUP</c>. The first server's actor is
    /// available as <see cref="IRequiredActor{TActor}"/> of <see cref="RaftNode"/>.
    /// <see cref="RaftHosting.GetRaftServer"/> stops and starts the server.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="RaftConfigurationException">
    /// Options are missing or invalid; the message lists the mistakes.
    /// </exception>
    public static AkkaConfigurationBuilder WithRaftInSharedSystem(
        this AkkaConfigurationBuilder builder, Action<RaftOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);

        var options = new RaftOptions();
        configure(options);
        var plan = OptionPlans.SharedServer(options, ConfigOf(builder));
        builder.WithActors((system, _) => SettingWarnings.Log(system, plan.Warnings));
        return builder.WithTlsOf(plan.Config).StartServer(
            plan.Settings, (hocon, files) => OptionPlans.SharedServer(options, hocon, files).Settings,
            plan.Machine, options.ConfigureRemoting);
    }

    /// <summary>Hosts a server in this actor system.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configuration">The whole configuration, needed for the priority of its sources.</param>
    /// <param name="sectionName">
    /// The path of the section, such as <c>Raft</c>. Its keys are those that <c>AddRaft</c> reads.
    /// </param>
    /// <param name="configure">Changes the options afterwards, and sets the state machine.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">The configuration is not an <c>IConfigurationRoot</c>.</exception>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static AkkaConfigurationBuilder WithRaftInSharedSystem(
        this AkkaConfigurationBuilder builder, IConfiguration configuration, string sectionName,
        Action<RaftOptions> configure)
    {
        var section = WholeConfiguration.SectionOf(configuration, sectionName);
        ArgumentNullException.ThrowIfNull(configure);
        return builder.WithRaftInSharedSystem(options => configure(options.Read(section, configuration)));
    }

    /// <summary>
    /// Starts a client in this actor system. <see cref="RaftHosting.GetRaftClient"/> returns it once the actor system has started.
    /// </summary>
    /// <param name="builder">The builder of the actor system.</param>
    /// <param name="configure">Sets the options.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="RaftConfigurationException">
    /// Options are missing or invalid; the message lists the mistakes.
    /// </exception>
    public static AkkaConfigurationBuilder WithRaftClientInSharedSystem(
        this AkkaConfigurationBuilder builder, Action<RaftClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);

        var options = new RaftClientOptions();
        configure(options);
        var application = ConfigOf(builder);
        var plan = OptionPlans.SharedClient(options, application, system: null);   // Report mistakes now, not at the start.
        builder.WithActors((system, _) => SettingWarnings.Log(system, plan.Warnings));

        // Keep existing TLS settings: a server in the same actor system shares the transport, and needs its
        // own certificate, which has the host name.
        if (!TlsSettings.IsOn(application)) builder.WithTlsOf(plan.Config);
        if (options.ListenOn is { } host)
            builder.WithRemoting(new RemoteOptions { HostName = host, Port = 0 });
        builder.AddHocon(ApplicationSystem.Additions, HoconAddMode.Append);
        StopSteps.DrainClients.ExtendPhase(builder, options.DrainTimeout);
        return builder.WithStart((system, _) => NodeRuntime.Of(system).Groups.StartInside(
            OptionPlans.SharedClient(options, system.Settings.Config, system.Name).Settings, options.DrainTimeout));
    }

    /// <summary>Starts a client in this actor system.</summary>
    /// <param name="builder">The builder of the application's actor system.</param>
    /// <param name="configuration">The whole configuration, needed for the priority of its sources.</param>
    /// <param name="sectionName">
    /// The path of the section, such as <c>Raft:Client</c>. Its keys are those that <c>AddRaft</c> reads.
    /// </param>
    /// <param name="configure">Changes the options afterwards; null to leave them.</param>
    /// <returns>The same builder.</returns>
    /// <exception cref="ArgumentException">The configuration is not an <c>IConfigurationRoot</c>.</exception>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    public static AkkaConfigurationBuilder WithRaftClientInSharedSystem(
        this AkkaConfigurationBuilder builder, IConfiguration configuration, string sectionName,
        Action<RaftClientOptions>? configure = null)
    {
        var section = WholeConfiguration.SectionOf(configuration, sectionName);
        return builder.WithRaftClientInSharedSystem(options =>
        {
            options.Read(section, configuration);
            configure?.Invoke(options);
        });
    }

    // Remoting needs its addresses before the actor system exists. The other settings are read at the start, with all HOCON.
    private static AkkaConfigurationBuilder StartServer(
        this AkkaConfigurationBuilder builder, RaftNodeSettings early,
        Func<Config, ConfigFiles, RaftNodeSettings> atStart, Func<IServiceProvider, IStateMachine> machine,
        bool configureRemoting)
    {
        if (Inspection.IsRunning) return builder.WithStart((_, registry) => registry.TryRegister<RaftNode>(ActorRefs.Nobody));

        var own = early.Members.Single(member => member.Server == early.Server);
        if (configureRemoting) builder.ListenOn(own.Address, early.Listen);
        if (configureRemoting && early.ListenClients is { } clients)
            builder.AddHocon(ClientTransport.Hocon(Addresses.HostOf(clients), Addresses.PortOf(clients)), HoconAddMode.Prepend);

        builder.AddHocon(ApplicationSystem.Additions, HoconAddMode.Append);
        if (early.BackupTarget is not null)
            StopSteps.FinishBackups.ExtendPhase(builder, NodeShutdown.BackupsLimit + NodeShutdown.FilesLimit);
        var call = new DeclaredGroups((_, hocon, files) => [atStart(hocon, files)]);
        call.AddTo(builder);
        return builder.WithStart((system, registry) =>
        {
            var files = new ConfigFiles();
            var planned = atStart(system.Settings.Config, files);
            var settings = NodePlan.OfAction(call, planned, system, files).WithSiblings(planned);
            if ((settings.Listen, settings.ListenClients) != (early.Listen, early.ListenClients))
                throw new RaftConfigurationException(nameof(RaftOptions),
                    ["raft.listen and raft.listen-clients have no effect in HOCON that is added after the server. Add it before."]);

            var server = NodeRuntime.Of(system).Groups
                .StartInside(settings, () => machine(ApplicationSystem.ServicesOf(system)));
            registry.TryRegister<RaftNode>(server.Node);
        });
    }

    // Copies the TLS and secret settings into the actor system's configuration, because the transport reads
    // them there, not from the file of a server or client.
    private static AkkaConfigurationBuilder WithTlsOf(this AkkaConfigurationBuilder builder, Config config)
    {
        foreach (var path in SettingKeys.OfSecret.Append("tls").Select(key => $"raft.{key}").Where(config.HasPath))
            builder.AddHocon(ConfigSections.Part(config, path), HoconAddMode.Prepend);
        return builder;
    }

    private static Config ConfigOf(AkkaConfigurationBuilder builder) =>
        builder.Configuration.HasValue ? builder.Configuration.Value : Config.Empty;

    private static void ListenOn(this AkkaConfigurationBuilder builder, string reachedAt, string? listen)
    {
        var address = MemberAddresses.ToAkka(reachedAt, system: "any");
        var bound = MemberAddresses.ToAkka(listen ?? reachedAt, system: "any");
        builder.WithRemoting(new RemoteOptions
        {
            HostName = bound.Host, Port = bound.Port, PublicHostName = address.Host, PublicPort = address.Port,
        });
    }
}
