using RaftAkka.Tls;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka secret</c>: prints a new secret.</summary>
internal static class SecretVerb
{
    public static Verb Make(ToolConsole console, string program)
    {
        var verb = new Verb(
            "secret",
            "Prints a new, random secret. If all servers and clients of a cluster have it, they use mutual "
                + "TLS, and refuse everybody else. Each holder is an administrator. An application takes it "
                + "in the setting RaftCluster:Secret, and a settings file in raft.secret. This tool reads it "
                + $"from the environment variable {SecretVariables.Secret}, or from the file that "
                + $"{SecretVariables.SecretFile} names.",
            $"{program} secret > cluster.secret");
        verb.SetAction(_ =>
        {
            console.Out.WriteLine(ClusterSecret.NewText());
            return ExitCode.Done;
        });
        return verb;
    }
}
