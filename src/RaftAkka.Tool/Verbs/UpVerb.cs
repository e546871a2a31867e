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
            Description = $"The number of servers, 1 to {UpDirectory.NodesMax}. Default: as many as DIR has, or 3.",
            HelpName = "N",
            CustomParser = Parse.Count("number of servers", 1, UpDirectory.NodesMax),
        };
        var directory = new Option<string>("--dir")
        {
            Description = "The directory of the servers' files and data. A later run with the same directory "
                + "continues with them.",
            HelpName = "DIR",
            DefaultValueFactory = static _ => "raftakka-data",
        };

        var tls = new Option<bool>("--tls")
        {
            Description = "Create certificates in DIR/certificates and use TLS. A DIR with certificates always uses TLS.",
        };

        var etcd = new Option<bool>("--etcd")
        {
            Description = "Serve etcd's v3 API on each server: at 127.0.0.1, on the free ports from 2379 on.",
        };

        var http = PageVerb.HttpOption();
        var verb = new Verb(
            "up",
            "Starts a cluster of server processes on this machine and opens a shell: put, get, del, cas, list, "
                + "status, kill, start, damage, members, add, remove, transfer, help, exit. If standard input is not a terminal, "
                + "runs its lines, and exits with the status of the first line that failed, or 0. It also serves the cluster's "
                + "live page, and prints its address. All servers stop at the end.",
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
