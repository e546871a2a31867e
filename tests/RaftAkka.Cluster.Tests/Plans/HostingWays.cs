using System.Globalization;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Groups;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Plans;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Protocol;
using RaftAkka.Tool.Node;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>All ways of hosting. Each takes the steps of its start, up to the plans.</summary>
internal static class HostingWays
{
    private const string Journal = RaftPersistence.JournalPluginId;
    private const string Remoting = "akka.remote.dot-netty.tcp";
    private const string Servers = "servers = \"127.0.0.{1..3}:4051\"";
    private const string Listed = $"{Servers}, address = \"127.0.0.1:4051\", data-directory = \"TMP/data\"";
    private const string Server = $"cluster-id = shop, {Listed}";
    private const string Client = $"cluster-id = shop, {Servers}";
    private const string Embedded = "data-directory = \"TMP/data\"";

    private const string Configured = "arguments environment json config";
    private const string OfServices = $"code {Configured} file root";
    private const string OfShared = $"prepended {OfServices} hocon appended";
    private const string OfCompanion = $"{OfServices} hocon";
    private const string OfAkka = $"prepended code {Configured} hocon appended file root";
    private const string OfCluster = $"journal {OfAkka}";
    private const string OfHocon = "hocon file root";
    private const string OfTool = "flags set environment json config file root";

    private static readonly Config Defaults = RaftCluster.DefaultConfiguration()
        .WithFallback(ConfigurationFactory.Default());

    public static IReadOnlyList<HostingWay> All { get; } =
    [
        new("AddRaft", typeof(RaftOptions), OfServices, $"file: {Server}", AddRaft),
        new("AddRaftClient", typeof(RaftClientOptions), OfServices, $"file: {Client}", AddRaftClient),
        new("WithRaft", typeof(RaftOptions), OfCompanion, $"hocon: {Server}", WithRaft),
        new("WithRaftClient", typeof(RaftClientOptions), OfCompanion, $"hocon: {Client}", WithClient),
        new("shared server", typeof(RaftOptions), OfShared, $"hocon: {Server}", SharedServer),
        new("shared client", typeof(RaftClientOptions), OfShared, $"hocon: {Client}", SharedClient),
        new("embedded journal", typeof(RaftPersistenceOptions), OfAkka, $"hocon: {Embedded}", WithJournal),
        new("journal server", typeof(RaftPersistenceOptions), OfAkka, $"hocon: {Listed}", WithJournal),
        new("journal client", typeof(RaftPersistenceOptions), OfAkka, $"hocon: {Servers}", WithJournal),
        new("journal extension", null, OfHocon, $"hocon: {Listed}", JournalExtension),
        new("embedded cluster", typeof(RaftClusterOptions), OfCluster, $"hocon: {Embedded}", WithCluster),
        new("cluster server", typeof(RaftClusterOptions), OfCluster, $"hocon: {Listed}", WithCluster),
        new("cluster client", typeof(RaftClusterOptions), OfCluster, $"hocon: {Servers}", WithCluster),
        new("cluster extension", null, $"journal {OfHocon}", $"hocon: {Listed}", ClusterExtension),
        new("raftakka", null, OfTool, $"file: {Server}", (inputs, facts) =>
            Tool(NodeMachine.Store, inputs, facts)),
        new("raftakka-journal", null, OfTool, $"file: {Listed}", (inputs, facts) =>
            Tool(new NodeMachine(() => new KeyValueMachine(), JournalDefaults.Raft), inputs, facts)),
    ];

    private static void AddRaft(PlanInputs inputs, PlanFacts facts)
    {
        var services = Services(inputs.Configuration("Raft"));
        services.AddRaft(options => inputs.Configure(options).StateMachine = () => new KeyValueMachine());
        using var provider = services.BuildServiceProvider();
        facts.Add("server", provider.GetRequiredService<RaftPlans>().Server(""));
        facts.Add("client", provider.GetRequiredService<RaftPlans>().Client(""));
    }

    private static void AddRaftClient(PlanInputs inputs, PlanFacts facts)
    {
        var services = Services(inputs.Configuration("Raft"));
        services.AddRaftClient(options => inputs.Configure(options));
        using var provider = services.BuildServiceProvider();
        facts.Add("client", provider.GetRequiredService<RaftPlans>().Client(""));
    }

    private static void WithRaft(PlanInputs inputs, PlanFacts facts) =>
        Beside(inputs, facts, options => facts.Add("server", options.Server(ServerOptions(inputs))));

    private static void WithClient(PlanInputs inputs, PlanFacts facts) => Beside(inputs, facts, options =>
        facts.Add("client", options.Client(inputs.Configure(new RaftClientOptions()), _ => null)));

    private static void Beside(PlanInputs inputs, PlanFacts facts, Action<CompanionOptions> plan)
    {
        using var provider = Services(inputs.Configuration("Raft")).BuildServiceProvider();
        plan(new(provider, inputs.Hocon("hocon", "raft")));
    }

    private static void SharedServer(PlanInputs inputs, PlanFacts facts)
    {
        var (root, options) = (inputs.Configuration("Raft"), new RaftOptions());
        var application = Build(inputs, "raft", akka => akka.WithRaftInSharedSystem(
            root, "Raft",
            read => (options = inputs.Configure(read)).StateMachine = () => new KeyValueMachine()));
        var plan = OptionPlans.SharedServer(options, application.Config);
        facts.Add("server", plan.Settings, Config.Empty, plan.Warnings);
        facts.AddHocon(application.Config, Defaults, "raft.tls", $"{Remoting}.hostname", $"{Remoting}.port");
    }

    private static void SharedClient(PlanInputs inputs, PlanFacts facts)
    {
        var (root, options) = (inputs.Configuration("Raft"), new RaftClientOptions());
        var application = Build(inputs, "raft", akka => akka.WithRaftClientInSharedSystem(
            root, "Raft:Client", read => options = inputs.Configure(read)));
        var plan = OptionPlans.SharedClient(options, application.Config, "shop");
        facts.Add("client", plan with { Config = Config.Empty });
        facts.AddHocon(application.Config, Defaults, "raft.tls", $"{Remoting}.hostname");
    }

    private static void WithJournal(PlanInputs inputs, PlanFacts facts)
    {
        var root = inputs.Configuration("Raft");
        var application = Build(inputs, Journal, akka => akka.WithRaftPersistence(
            root.GetSection("Raft"), options => inputs.Configure(options)));
        var check = new RaftPersistenceOptions().Read(root.GetSection("Raft"));
        AddWarnings(check.CheckSources(root, application.Config, Journal), facts);
        PlanJournal(application, facts);
    }

    private static void JournalExtension(PlanInputs inputs, PlanFacts facts) =>
        PlanJournal(OfExtension(inputs, Journal, RaftPersistence.DefaultConfiguration()), facts);

    private static void PlanJournal(Akka.Actor.Settings application, PlanFacts facts)
    {
        facts.Add("", GroupPlan.Read(application.Config, Journal));
        facts.AddHocon(application.Config, Defaults, Journal, RaftPersistence.SnapshotPluginId);
    }

    private static void WithCluster(PlanInputs inputs, PlanFacts facts)
    {
        var root = inputs.Configuration("Raft");
        var application = Build(inputs, ClusterPlan.Section, akka => akka.WithRaftCluster(
            root.GetSection("Raft"), options => inputs.Configure(options)));
        var check = application.Setup.Get<SectionCheck>().Value;
        AddWarnings(check.CheckSources(root, application.Config, Journal, ClusterPlan.Section), facts);
        PlanCluster(application, facts);
    }

    private static void ClusterExtension(PlanInputs inputs, PlanFacts facts) =>
        PlanCluster(OfExtension(inputs, ClusterPlan.Section, RaftCluster.DefaultConfiguration()), facts);

    private static void PlanCluster(Akka.Actor.Settings application, PlanFacts facts)
    {
        var found = application.Setup.Get<NodeLocation>();
        var plan = new ClusterPlan(application.Config, "shop", found.HasValue ? found.Value : null);
        facts.Add("leases ", plan.PlanStore());
        facts.Add("journal ", plan.PlanJournal(Config.Empty));
        application.InjectTopLevelFallback(plan.JournalSection);
        facts.AddHocon(
            application.Config, Defaults, ClusterPlan.Section, Journal, $"{Remoting}.hostname",
            $"{Remoting}.public-hostname");
    }

    private static void Tool(NodeMachine machine, PlanInputs inputs, PlanFacts facts)
    {
        var flags = inputs.Pairs("flags").ToDictionary();
        var arguments = new NodeArguments(
            inputs.WriteFile(isRequired: true)!,
            flags.TryGetValue("id", out var id) ? new ServerId(id) : null,
            flags.TryGetValue("port", out var port) ? int.Parse(port, CultureInfo.InvariantCulture) : null,
            flags.GetValueOrDefault("data"),
            StopOnInputEnd: false)
        {
            Address = flags.GetValueOrDefault("address"),
            Listen = flags.GetValueOrDefault("listen"),
            Settings = [.. inputs.Pairs("set").Select(pair => $"{pair.Name}={pair.Value}")],
            Configuration = inputs.Configuration(NodeOverrides.Section),
        };
        var node = NodeFile.Load(arguments, machine);
        facts.Add("server", node.Settings, node.Config, node.Warnings);
    }

    private static void AddWarnings(IEnumerable<string> warnings, PlanFacts facts)
    {
        foreach (var warning in warnings) facts.Add("log", "warning", warning);
    }

    private static RaftOptions ServerOptions(PlanInputs inputs) =>
        inputs.Configure(new RaftOptions { StateMachine = () => new KeyValueMachine() });

    private static IServiceCollection Services(IConfiguration configuration) =>
        new ServiceCollection().AddSingleton(configuration);

    private static Akka.Actor.Settings Build(
        PlanInputs inputs, string section, Action<AkkaConfigurationBuilder> call)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop")
            .AddHocon(HoconOf(inputs, section).WithFallback("akka.loglevel = INFO"), HoconAddMode.Prepend);
        call(akka);
        akka.AddHocon(inputs.Hocon("prepended", section), HoconAddMode.Prepend);
        akka.AddHocon(inputs.Hocon("appended", section), HoconAddMode.Append);
        return new(null, akka.Configuration.Value, ActorSystemSetup.Create([.. akka.Setups]));
    }

    private static Akka.Actor.Settings OfExtension(PlanInputs inputs, string section, Config defaults)
    {
        var file = inputs.WriteFile()?.Replace('\\', '/');
        var named = file is null ? Config.Empty : $"{section}.config-file = \"{file}\"";
        return new(null, HoconOf(inputs, section).SafeWithFallback(named).WithFallback(defaults));
    }

    private static Config HoconOf(PlanInputs inputs, string section) =>
        inputs.Hocon("hocon", section).SafeWithFallback(inputs.Hocon("journal", Journal));
}
