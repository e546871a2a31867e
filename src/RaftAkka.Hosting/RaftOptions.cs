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

    /// <summary>Values from the application's configuration for settings without a property here.</summary>
    internal SettingValues Configured { get; } = new();

    /// <summary>The mistakes in the application's configuration.</summary>
    internal List<string> Mistakes { get; } = [];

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

    /// <summary>Overrides options from the application's configuration with what is set here.</summary>
    internal void Override(RaftOptions configured)
    {
        if (Cluster is { Length: > 0 }) configured.Cluster = Cluster;
        if (Group is { Length: > 0 }) configured.Group = Group;
        if (Server is { Length: > 0 }) configured.Server = Server;
        if (Listen is { Length: > 0 }) configured.Listen = Listen;
        if (DataDirectory is { Length: > 0 }) configured.DataDirectory = DataDirectory;
        if (BackupTarget is { Length: > 0 }) configured.BackupTarget = BackupTarget;
        if (BackupRestore is { Length: > 0 }) configured.BackupRestore = BackupRestore;
        if (ConfigFile is { Length: > 0 }) configured.ConfigFile = ConfigFile;
        foreach (var member in Members) configured.Members.Add(member);
        foreach (var server in Servers) configured.Servers.Add(server);
        if (Address is { Length: > 0 }) configured.Address = Address;
        configured.StopApplicationOnFailure |= StopApplicationOnFailure;
        configured.ScheduleCollections = ScheduleCollections ?? configured.ScheduleCollections;
        (configured.StateMachine, configured._machineFromServices) = (StateMachine, _machineFromServices);
        (configured.Tune, configured.ConfigureRemoting) = (Tune, ConfigureRemoting);
    }

    /// <summary>All values, by their keys in HOCON.</summary>
    internal SettingValues ToValues()
    {
        var values = Configured.Copy();
        values.AddIfSet("cluster-id", nameof(Cluster), Cluster);
        values.AddIfSet("group", nameof(Group), Group);
        values.AddIfSet("id", nameof(Server), Server);
        values.AddIfSet("members", nameof(Members), Members);
        values.AddIfSet("servers", nameof(Servers), Servers);
        values.AddIfSet("address", nameof(Address), Address);
        values.AddIfSet("listen", nameof(Listen), Listen);
        values.AddIfSet("data-directory", nameof(DataDirectory), DataDirectory);
        values.AddIfSet("backup.target", nameof(BackupTarget), BackupTarget);
        values.AddIfSet("backup.restore", nameof(BackupRestore), BackupRestore);
        if (ScheduleCollections is { } isOn)
            values.Add("schedule-collections", nameof(ScheduleCollections), isOn ? "on" : "off");
        return values;
    }
}
