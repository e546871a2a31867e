using Akka.Configuration;
using Akka.Event;
using RaftAkka.Access;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Hocon;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Plans;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Node;

/// <summary>A server's file, with the overrides of the command line.</summary>
/// <param name="Settings">The server's settings.</param>
/// <param name="Config">The whole file, including Akka's settings.</param>
/// <param name="LogLevel">The log level: from the command line, from <c>akka.loglevel</c>, or info.</param>
internal sealed record NodeFile(RaftNodeSettings Settings, Config Config, LogLevel LogLevel)
{
    private const string LevelKey = "akka.loglevel";

    // Settings that the node sets itself. It would ignore a value in the file silently, so such a value is an error.
    private static readonly (string Key, string Instead)[] SetByNode =
    [
        ("akka.remote.dot-netty.tcp.hostname", "Set raft.listen, the address to listen on"),
        ("akka.remote.dot-netty.tcp.port", "Set raft.listen, the address to listen on"),
        ("akka.remote.dot-netty.tcp.public-hostname", "Others use the server's address in raft.members"),
        ("akka.remote.dot-netty.tcp.public-port", "Others use the server's address in raft.members"),
        ("akka.loggers", "A node logs to standard error"),
        ("akka.stdout-loglevel", "A node logs to standard error; --log-level or akka.loglevel sets the level"),
    ];

    /// <summary>The options of the etcd endpoint; null if the server has none.</summary>
    public EtcdOptions? Etcd { get; init; }

    /// <summary>Warnings about settings that look wrong, but may be intended.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <exception cref="RaftAkka.Settings.RaftConfigurationException">The file has mistakes.</exception>
    /// <exception cref="ToolException">Another server has the port.</exception>
    public static NodeFile Load(NodeArguments arguments, NodeMachine? machine = null) =>
        From(Open(arguments, machine ??= NodeMachine.Store), arguments, machine);

    /// <summary>
    /// Loads a settings file, applies its overrides, and adds the defaults for a standalone server.
    /// </summary>
    public static RaftConfigFile Open(NodeArguments arguments, NodeMachine machine)
    {
        var defaults = machine.Defaults.WithFallback("raft.schedule-collections = on");
        var file = RaftConfigFile.Load(arguments.File, defaults);
        return file.Below(SecretVariables.Read()).Below(NodeOverrides.Read(arguments, file.Config));
    }

    public static NodeFile From(RaftConfigFile file, NodeArguments arguments, NodeMachine machine)
    {
        SettingRules.Require(
            arguments.File,
            [.. SetByNode.Where(set => file.Config.HasPath(set.Key)).Select(set => $"{set.Key} has no effect here. "
                + $"{set.Instead}.{HoconTree.Where(file.Config.GetValue(set.Key))}"),
                .. LevelMistakes(file.Config), .. TcpSettings.MistakesIn(file.Config),
                .. AkkaRefusals.DispatcherMistakes(file.Config)]);
        var config = ConfigurationFactory.ParseString(NodeRemoting.AnswersOnTheirConnections)
            .WithFallback(file.Config);
        var tls = TlsSettings.From(config);
        var settings = file.AsWritten(arguments.Id, arguments.Data);
        var discovers = settings.Servers.Count > 0;
        if (arguments.Address is not null && !discovers)
            throw ToolException.Usage("--address has no effect without raft.servers: raft.members has this server's address.");

        settings = (arguments.Search with { Port = arguments.Port }).Resolve(
            settings with { Address = arguments.Address ?? settings.Address, Listen = arguments.Listen ?? settings.Listen },
            arguments.File);
        TlsCheck.Run(config, settings, DateTimeOffset.UtcNow);   // The server logs the warnings.
        if ((discovers || settings.Members.Count > 1) && tls?.Access.Give(Roles.Peer) is false)
            SettingRules.Require(arguments.File, ["raft.tls.access gives no certificate the role peer, so the servers could not connect to "
                + "each other. Add a rule with the names of the servers' certificates; src/RaftAkka/tls.conf has an example."]);
        if (arguments.Port is { } port) settings = settings with { Members = OnPort(settings, port) };
        var etcd = EtcdOptions.From(
            config, options => (options.Listen, options.WarmsUp) = (arguments.Etcd ?? options.Listen, true));
        if (etcd.Listen is not null && machine != NodeMachine.Store)
            throw ToolException.Usage("etcd's API needs the key-value store. Remove --etcd and raft.etcd.listen.");
        var rule = TlsRule.InHocon(config) with
        {
            Cure = TlsRule.UseSecret($"the variable {SecretVariables.Secret}, or in raft.secret-file"),
        };
        rule.Require(arguments.File, OpenPort.OfServer(settings, config));
        var ofDirectory = machine.CheckDirectory(arguments.File, settings.DataDirectory);
        return new NodeFile(
            settings, config, arguments.LogLevel ?? LevelOf(file.Config) ?? LogLevel.InfoLevel)
        {
            Etcd = etcd.Listen is null ? null : etcd,
            Warnings = [.. file.Warnings, .. SettingWarnings.Of(config, settings), .. ofDirectory],
        };
    }

    private static IEnumerable<string> LevelMistakes(Config config)
    {
        if (config.HasPath(LevelKey) && LevelOf(config) is null)
            yield return $"{LevelKey} is '{config.GetString(LevelKey)}'. Expected ERROR, WARNING, INFO or DEBUG."
                + HoconTree.Where(config.GetValue(LevelKey));
    }

    private static LogLevel? LevelOf(Config config) => config.GetString(LevelKey)?.ToUpperInvariant() switch
    {
        "ERROR" => LogLevel.ErrorLevel,
        "WARNING" => LogLevel.WarningLevel,
        "INFO" => LogLevel.InfoLevel,
        "DEBUG" => LogLevel.DebugLevel,
        _ => null,
    };

    private static MemberAddress[] OnPort(RaftNodeSettings settings, int port)
    {
        var address = OwnAddress.WithPort(settings, port);
        if (settings.Members.FirstOrDefault(member =>
                member.Server != settings.Server && member.Address == address) is { } other)
            throw ToolException.Usage($"--port {port}: server {other.Server} already has this address ({address}).");

        return
        [
            .. settings.Members.Select(member =>
                member.Server == settings.Server ? member with { Address = address } : member),
        ];
    }
}
