using System.CommandLine;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Up;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka up</c>: a cluster on this machine, with a shell.</summary>
internal static class UpVerb
{
    public static Verb Make(Services services)
    {
        var nodes = new Option<int?>("--nodes")
        {
            Description = $"The number of servers, 1 to {UpDirectory.NodesMax}. Default: the number of "
                + "servers that already exist in --dir, otherwise 3.",
            HelpName = "N",
            CustomParser = Parse.Count("number of servers", 1, UpDirectory.NodesMax),
        };
        var directory = new Option<string>("--dir")
        {
            Description = "The directory for the servers' settings files and data. A later run with the same "
                + "directory starts the same servers again, with their data.",
            HelpName = "DIR",
            DefaultValueFactory = static _ => "raftakka-data",
        };

        var tls = new Option<bool>("--tls")
        {
            Description = "Use TLS, and create the certificates for it in the folder certificates under "
                + "--dir. If that folder already has certificates, TLS is used even without this option.",
        };

        var etcd = new Option<bool>("--etcd")
        {
            Description = "Serve etcd's v3 API on each server. The servers listen on 127.0.0.1, and take the "
                + "first free ports starting at 2379.",
        };

        var http = PageVerb.HttpOption();
        var verb = new Verb(
            "up",
            "Starts a cluster of server processes on this machine and opens a shell: put, get, del, cas, "
                + "list, status, kill, start, damage, members, add, remove, transfer, help, exit. If "
                + "standard input is not a terminal, each line of input is run as a command. In that case, "
                + "raftakka exits with the status of the first command that failed, or with 0 if none "
                + "failed. The command also serves a live status page for the cluster, and prints the page's "
                + "address. All servers stop when the shell exits.",
            "raftakka up",
            "raftakka up --nodes 5 --dir five",
            "printf 'put k v\\nget k\\n' | raftakka up")
        {
            nodes, directory, tls, etcd, http,
        };
        verb.SetAction(result => services.RunUp(
            new UpArguments(result.GetValue(nodes), result.GetRequiredValue(directory), result.GetValue(tls))
            {
                Etcd = result.GetValue(etcd),
                Http = result.GetValue(http),
            }));
        return verb;
    }
}
