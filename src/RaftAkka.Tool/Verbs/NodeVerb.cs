using System.CommandLine;
using Akka.Event;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka node</c>: one server, in the foreground.</summary>
internal sealed class NodeVerb
{
    private readonly Argument<string> _file = new("FILE.conf") { Description = "The server's HOCON file, such as hocon/node1.conf." };

    private readonly Option<ServerId?> _id = new("--id")
    {
        Description = "The server's id. Overrides the id in the settings file.",
        HelpName = "ID",
        CustomParser = Parse.ServerId,
    };

    private readonly Option<int?> _port = new("--port")
    {
        Description = "The server's port. The effect depends on how the settings file lists the servers. If "
            + "the file uses raft.servers, the port selects which of the entries for this machine is this "
            + "server. If none of those entries has the port, the server runs as an additional server on "
            + "that port. If the file uses raft.members, the port replaces this server's port in that list. "
            + "In that case, put the same port into the other servers' settings files.",
        HelpName = "PORT",
        CustomParser = Parse.Port,
    };

    private readonly Option<string?> _address = new("--address")
    {
        Description = "The address at which other servers and clients reach this server. The option applies "
            + "only if the settings file uses raft.servers. Default: raft.address in the file, or else the "
            + "entry of raft.servers whose host is this machine.",
        HelpName = "HOST:PORT",
        CustomParser = Parse.Address,
    };

    private readonly Option<string?> _listen = new("--listen")
    {
        Description = "The address to listen on. Overrides raft.listen in the settings file. Use it when "
            + "others reach the server at a different address, for example in a container or behind a port "
            + "mapping. 0.0.0.0:PORT or [::]:PORT listens on all addresses of this machine.",
        HelpName = "HOST:PORT",
        CustomParser = Parse.ListenAddress,
    };

    private readonly Option<string?> _data = new("--data")
    {
        Description = "The data directory. Overrides the directory in the settings file.",
        HelpName = "DIR",
    };

    private readonly Option<string[]> _set = NodeOverrides.MakeOption();

    private readonly Option<LogLevel?> _level = new("--log-level")
    {
        Description = "The lowest level to log: error, warning, info or debug. Default: akka.loglevel in the "
            + "settings file, or info. Send SIGUSR1 to switch a running server to debug, and again to switch "
            + "it back.",
        HelpName = "LEVEL",
        CustomParser = result => Parse.OneOf<LogLevel?>(
            result, ("error", LogLevel.ErrorLevel), ("warning", LogLevel.WarningLevel), ("info", LogLevel.InfoLevel),
            ("debug", LogLevel.DebugLevel)),
    };

    private readonly Option<LogFormat?> _format = new("--log-format")
    {
        Description = "The format of the log on standard error: text, json (one object per line) or systemd "
            + "(with priorities for journald). Default: systemd if the log goes to journald, otherwise text.",
        HelpName = "FORMAT",
        CustomParser = result => Parse.OneOf<LogFormat?>(
            result, ("text", LogFormat.Text), ("json", LogFormat.Json), ("systemd", LogFormat.Systemd)),
    };

    private readonly Option<string?> _etcd = new("--etcd")
    {
        Description = "Serve etcd's v3 API, as gRPC and JSON, on this address. If raft.tls is enabled, "
            + "callers need a certificate. Default: raft.etcd.listen in the settings file, if it is set.",
        HelpName = "HOST:PORT",
        CustomParser = Parse.ListenAddress,
    };

    private readonly Option<string?> _http = new("--http")
    {
        Description = "Serve the cluster's live status page, /metrics (Prometheus), /health/live and "
            + "/health/ready on this address. Everybody who can connect can read them. Default: not served.",
        HelpName = "HOST:PORT",
        CustomParser = Parse.ListenAddress,
    };

    private readonly Option<bool> _stopOnInputEnd = new("--stop-on-stdin-eof") { Hidden = true };

    private NodeVerb()
    {
    }

    public static Verb Make(Func<NodeArguments, Task<int>> run, string program = "raftakka") =>
        new NodeVerb().With(run, program);

    private Verb With(Func<NodeArguments, Task<int>> run, string program)
    {
        var verb = new Verb(
            "node",
            "Runs one server in the foreground. 'raftakka node' runs the key-value store, and "
                + "'raftakka-journal node' runs the journal. To run a state machine of your own, you need "
                + "your own program. The server reads its settings file only at startup, and writes one line "
                + "to standard output when it is ready. SIGTERM, SIGHUP (a closed terminal) and Ctrl-C shut "
                + "the server down gracefully, with exit status 0. A leader transfers leadership before it "
                + "stops. If you start the server with nohup, it ignores SIGHUP. Exit status 1: the server "
                + "failed, with the reason on standard error; 2: the server cannot start with this "
                + "configuration.",
            $"{program} node hocon/node1.conf",
            $"{program} node hocon/local.conf --port 4051 --data hocon/data/4051",
            $"{program} node hocon/cluster.conf --id n2 --data /var/lib/raft/n2")
        {
            _file, _id, _port, _address, _listen, _data, _set, _level, _format, _http, _etcd, _stopOnInputEnd,
        };
        verb.SetAction(result => run(new NodeArguments(
            result.GetRequiredValue(_file), result.GetValue(_id), result.GetValue(_port), result.GetValue(_data),
            result.GetValue(_stopOnInputEnd))
        {
            Address = result.GetValue(_address),
            Settings = result.GetValue(_set) is { Length: > 0 } settings ? settings : null,
            Listen = result.GetValue(_listen),
            LogLevel = result.GetValue(_level),
            LogFormat = result.GetValue(_format),
            Http = result.GetValue(_http),
            Etcd = result.GetValue(_etcd),
        }));
        return verb;
    }
}
