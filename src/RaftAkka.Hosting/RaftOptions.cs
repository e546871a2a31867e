using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting;

/// <summary>
/// The options of a hosted server. A setting has the value of the first of these sources that has one: code, the section
/// <c>Raft</c> of the application's configuration, <see cref="ConfigFile"/>, the default.
/// </summary>
public sealed class RaftOptions
{
    private static readonly OptionTable<RaftOptions> Table = new OptionTable<RaftOptions>()
        .Text("cluster-id", o => o.Cluster, (o, x) => o.Cluster = x)
        .Text("group", o => o.Group, (o, x) => o.Group = x)
        .Text("id", o => o.Server, (o, x) => o.Server = x)
        .Value(o => NamedValue.Members(o.Members))
        .List("servers", o => o.Servers)
        .Text("address", o => o.Address)
        .Text("listen", o => o.Listen, (o, x) => o.Listen = x)
        .Text("data-directory", o => o.DataDirectory, (o, x) => o.DataDirectory = x)
        .Text("backup.target", o => o.BackupTarget)
        .Text("backup.restore", o => o.BackupRestore)
        .Switch("schedule-collections", o => o.ScheduleCollections)
        .Text(key: null, o => o.ConfigFile, (o, x) => o.ConfigFile = x)
        .Switch(key: null, o => o.StopApplicationOnFailure, (o, x) => o.StopApplicationOnFailure = x);

    private Func<IServiceProvider, IStateMachine>? _machineFromServices;

    /// <summary>The cluster's name: see <see cref="RaftNodeSettings.Cluster"/>. Required.</summary>
    public string Cluster { get; set; } = "";

    /// <summary>
    /// The name of the Raft group. Default: the name in <c>AddRaft</c>, or <c>raft</c> if there is none.
    /// </summary>
    public string Group { get; set; } = "";

    /// <summary>This server's id, one of <see cref="Members"/>. Required without <see cref="Servers"/>.</summary>
    public string Server { get; set; } = "";

    /// <summary>
    /// The ids and addresses (<c>host:port</c>) of all servers of the cluster, including this one. Required without <see cref="Servers"/>.
    /// </summary>
    public IDictionary<string, string> Members { get; } = new Dictionary<string, string>(StringComparer.Ordinal);

    /// <summary>
    /// In place of <see cref="Members"/> and <see cref="Server"/>: see <see cref="RaftNodeSettings.Servers"/>.
    /// </summary>
    public IList<string> Servers { get; } = [];

    /// <summary>This server's address: see <see cref="RaftNodeSettings.Address"/>.</summary>
    public string? Address { get; set; }

    /// <summary>
    /// The address (<c>host:port</c>) to listen on, if it differs from this server's address in <see
    /// cref="Members"/>: in a container, or behind a port mapping. The host may be <c>0.0.0.0</c> or
    /// <c>[::]</c>. Default: the address in <see cref="Members"/>.
    /// </summary>
    public string? Listen { get; set; }

    /// <summary>
    /// The directory of this server's log. No other server may use it. It is created if it is missing. A relative path
    /// starts at the working directory. Required.
    /// </summary>
    public string DataDirectory { get; set; } = "";

    /// <summary>
    /// Turns backups on: a folder that all servers share, or <c>s3://bucket/prefix</c>. Default: none.
    /// </summary>
    public string? BackupTarget { get; set; }

    /// <summary>See <see cref="RaftNodeSettings.BackupRestore"/>. Default: no restore.</summary>
    public string? BackupRestore { get; set; }

    /// <summary>Creates a new, empty state machine. Required, unless you call <see cref="UseStateMachine{TMachine}"/>.</summary>
    public Func<IStateMachine>? StateMachine { get; set; }

    /// <summary>
    /// A HOCON file with more settings: those of Raft and, for an actor system of its own, those of Akka. A relative path in
    /// the file starts at the file's directory. Default: none.
    /// </summary>
    public string? ConfigFile { get; set; }

    /// <summary>Changes settings without a property here, after all other sources. Default: no changes.</summary>
    public Func<RaftNodeSettings, RaftNodeSettings>? Tune { get; set; }

    /// <summary>
    /// Whether the application stops when the server fails, for example because its disk is broken or its state machine threw.
    /// A failed server only comes back with a new process. The host's <c>StopAsync</c> or <c>RunAsync</c> then throws the
    /// reason, so that the process ends with an error; with <c>WithRaft</c>, <see cref="Environment.ExitCode"/> becomes 1.
    /// Default false. Not for <c>WithRaftInSharedSystem</c>.
    /// </summary>
    public bool StopApplicationOnFailure { get; set; }

    /// <summary>
    /// Only for <c>WithRaftInSharedSystem</c>: whether to configure the actor system's remoting to listen on this server's address. Default
    /// true. Turn it off if the application configures remoting itself, and listen on that address.
    /// </summary>
    public bool ConfigureRemoting { get; set; } = true;

    /// <summary>
    /// Whether the server schedules the garbage collections of the whole process, as <c>raftakka node</c> does,
    /// so that a large heap causes no elections. Default null: <c>raft.schedule-collections</c>, which is off.
    /// </summary>
    public bool? ScheduleCollections { get; set; }

    /// <summary>What the application's configuration has given, besides the properties.</summary>
    internal SectionValues Configured { get; } = new();

    /// <summary>These options as a source of settings.</summary>
    internal SettingValues Values => Configured.Below(Table.ValuesOf(this));

    /// <summary>Creates the state machine, however it was chosen; null if it was not.</summary>
    internal Func<IServiceProvider, IStateMachine>? Machine => StateMachine is { } create ? _ => create() : _machineFromServices;

    /// <summary>
    /// Lets the application's services fill the constructor of the state machine, for example with a logger. The server
    /// gets an instance of its own, even if the type is registered. Nothing that differs between servers may affect
    /// the state or a result.
    /// </summary>
    /// <typeparam name="TMachine">The type of the state machine.</typeparam>
    public void UseStateMachine<TMachine>()
        where TMachine : class, IStateMachine =>
        UseStateMachine(services => ActivatorUtilities.CreateInstance<TMachine>(services));

    /// <summary>Creates the state machine with the application's services, in place of <see cref="StateMachine"/>.</summary>
    /// <param name="create">Creates a new, empty state machine.</param>
    public void UseStateMachine(Func<IServiceProvider, IStateMachine> create)
    {
        ArgumentNullException.ThrowIfNull(create);
        (StateMachine, _machineFromServices) = (null, create);
    }

    /// <summary>Fills the options from their section. The client and other groups read parts of it.</summary>
    internal RaftOptions Read(IConfigurationSection section, IConfiguration? root)
    {
        Table.Bind(this, new SettingsSection(Configured, root)).OfServer().OfEtcd()
            .Ignore(ConfiguredOptions.Client).Ignore(ConfiguredOptions.Groups).Read(section);
        if (root is not null) Configured.CheckSources(root);
        return this;
    }
}
