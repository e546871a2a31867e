using RaftAkka.Tool.Up;

namespace RaftAkka.Processes.Support;

/// <summary>The limits of <see cref="Patience"/> for the tool's files and command lines.</summary>
internal static class Patient
{
    /// <summary>For the end of a server's file.</summary>
    public static readonly string Node = $"\n{Patience.Akka}";

    /// <summary>For the end of a client's file.</summary>
    public static readonly string Client = $"\n{Patience.Akka}raft {{ {Patience.Calls} }}\n";

    /// <summary>
    /// For the end of both, in a cluster that must outlast stalls: the limits of attempts that are repeated.
    /// </summary>
    public static readonly string Attempts = $$"""

        raft {
          {{Patience.Elections}}
          client.server-timeout = {{Patience.ElectionTimeout.TotalSeconds}} s
        }
        akka.remote.dot-netty.tcp {
          handshake-timeout = {{2 * Patience.ElectionTimeout.TotalSeconds}} s
          connection-timeout = {{3 * Patience.ElectionTimeout.TotalSeconds}} s
        }

        """;

    /// <summary>The option of a client verb.</summary>
    public static string[] Timeout => ["--timeout", $"{Patience.Limit.TotalSeconds}s"];

    /// <summary>Writes the files that <c>up</c> then finds: it has no option for these limits.</summary>
    public static void PrepareUp(string directory, int nodes)
    {
        var all = FreePorts.Find(nodes).Select((port, at) => new UpNode(UpFiles.Id(at + 1), port, false));
        UpFiles.Write(directory, [.. all]);
        File.AppendAllText(Path.Combine(directory, "cluster.conf"), Node + Attempts);
        File.AppendAllText(Path.Combine(directory, UpFiles.Client), Client + Attempts);
    }
}
