using System.CommandLine;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs <c>verify</c> and <c>repair</c>, which compare and replace servers' states.</summary>
internal sealed class VerifyVerbs(ToolConsole console, Services services)
{
    public Verb Verify() => WithAction(
        new Verb(
            "verify",
            "Checks that all servers have the same state. The states are compared at the same log index, and "
                + "the servers keep serving clients meanwhile. If a server's state differs from the "
                + "majority's, that server stops answering clients. Exit status 0: all states are equal; 1: "
                + "a state differs, or the request was refused; 2: wrong usage; 3: not all servers were "
                + "compared; 4: not permitted.",
            "raftakka verify --config hocon/client.conf"),
        (cluster, _, stop) => cluster.VerifyAsync(stop),
        StatusOf);

    public static int StatusOf(ReplicaComparison comparison) => comparison.AreEqual ? ExitCode.Done
        : comparison.Servers.Any(ComparisonTable.HasDiverged) ? ExitCode.Failed
        : ExitCode.Unknown;

    public Verb Repair()
    {
        var id = new Argument<ServerId?>("ID")
        {
            Description = "The id of the server to repair.",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = Parse.ServerId,
        };
        var force = new Option<bool>("--force")
        {
            Description = "Copy the leader's state even if no majority confirms that it is correct.",
        };
        var verb = new Verb(
            "repair",
            "Replaces a server's diverged state with the leader's state. Use it for a server whose state "
                + "differs from the majority's. That server must be running. After the repair, the command "
                + "checks that the servers' states now match. Exit status 0: the server has the correct "
                + "state; 1: not repaired, with the reason; 2: wrong usage; 3: not finished in time; 4: not "
                + "permitted. It is safe to run the command again.",
            "raftakka repair --config hocon/client.conf n2")
        {
            id, force,
        };
        return WithAction(
            verb,
            (cluster, line, stop) =>
                cluster.RepairAsync(line.GetValue(id)!.Value, line.GetValue(force), stop),
            _ => ExitCode.Done);
    }

    private Verb WithAction(
        Verb verb, Func<IClusterCommands, ParseResult, CancellationToken, Task<ReplicaComparison>> run,
        Func<ReplicaComparison, int> status)
    {
        var options = new ClientOptions();
        options.AddTo(verb);
        verb.SetAction(async (line, stop) =>
        {
            await using var cluster = await services.Connect(options.Target(line));
            var comparison = await run(cluster, line, stop);
            options.Results(line, console).Compared(comparison);
            return status(comparison);
        });
        return verb;
    }
}
