using System.CommandLine;
using System.Text.Json.Nodes;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The verbs that save, compare and replace the states of running servers, in each group.</summary>
internal sealed class StateVerbs(ToolConsole console)
{
    private readonly Argument<ServerId?> _server = new("ID")
    {
        Description = "The server's id. If the server has different ids in the journal's Raft group and in "
            + "the leases' group, you can pass either id. The command finds the same server in the other "
            + "group by its address.",
        Arity = ArgumentArity.ExactlyOne,
        CustomParser = Parse.ServerId,
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "Copy the leader's state even if no majority confirms that it is correct. If the "
            + "servers host two groups, you must also pass --group.",
    };

    public static JsonObject SnapshotJson(ServerId server, long index, bool wasThere) => new()
    {
        ["server"] = server.Value,
        ["snapshotIndex"] = index,
        ["taken"] = !wasThere,
    };

    public Verb Snapshot() => WithGroups(
        new Verb(
            "snapshot",
            "Makes a server write a Raft snapshot now, and delete the older log entries."
                + GroupVerbs.BothGroups
                + " Exit status 0: done; 1: refused; 2: wrong usage; 3: no answer; 4: not permitted.",
            $"{JournalProgram.Name} snapshot --seed 127.0.0.1:4051 n1") { _server },
        SnapshotAsync);

    public Verb Verify() => WithGroups(
        new Verb(
            "verify",
            "Checks that all servers have the same state. The states are compared at the same log index, and "
                + "the servers keep serving clients meanwhile. If a server's state differs from the "
                + "majority's, that server stops answering clients."
                + GroupVerbs.BothGroups + " Exit status 0: all states are equal; 1: a state "
                + "differs, or the request was refused; 2: wrong usage; 3: not all servers were compared; 4: "
                + "not permitted.",
            $"{JournalProgram.Name} verify --seed 127.0.0.1:4051"),
        VerifyAsync);

    public Verb Repair() => WithGroups(
        new Verb(
            "repair",
            "Replaces a server's diverged state with the leader's state. Use it for a server whose state "
                + "differs from the majority's. After the repair, the command checks that the servers' "
                + "states now match."
                + GroupVerbs.BothGroups + " Exit status 0: the server has the correct state; 1: not "
                + "repaired, with the reason; 2: wrong usage; 3: not finished in time; 4: not permitted. It "
                + "is safe to run the command again.",
            $"{JournalProgram.Name} repair --seed 127.0.0.1:4051 n1") { _server, _force },
        RepairAsync, changesData: true);

    private Verb WithGroups(Verb verb, Func<Run, Task<int>> work, bool changesData = false)
    {
        var options = new ClientOptions(ClientVerb.Cluster);
        options.AddTo(verb);
        verb.SetAction(async (line, stop) =>
        {
            await using var finder =
                new GroupFinder(options.Target(line), console) { RequiresName = changesData };
            var found = await GroupVerbs.RequireGroupsAsync(finder, "Nothing was done.", stop);
            ServerGroup[] groups = [.. found.Clients.Select(ServerGroup.Of)];
            var outcomes = new GroupOutcomes(groups, options.IsJson(line), console);
            var status = await work(new Run(line, groups, outcomes, stop));
            outcomes.Write();
            return status;
        });
        return GroupVerbs.WithGroupOptions(verb, requiresName: changesData);
    }

    private async Task<int> SnapshotAsync(Run run)
    {
        foreach (var (group, server) in await FindServerAsync(run))
            await run.Outcomes.ChangeAsync(group, async () =>
            {
                var (index, wasThere) = await group.Commands.SnapshotAsync(server.Value, run.Stop);
                var text = $"{server} {(wasThere ? "already has" : "wrote")} a snapshot up to index {index}";
                var json = SnapshotJson(server, index, wasThere);
                return new GroupOutcome(() => console.Out.WriteLine(text), json);
            });
        return ExitCode.Done;
    }

    private async Task<int> VerifyAsync(Run run)
    {
        var statuses = new List<int>();
        foreach (var group in run.Groups)
            await run.Outcomes.ChangeAsync(group, async () =>
            {
                var comparison = await group.Commands.VerifyAsync(run.Stop);
                statuses.Add(VerifyVerbs.StatusOf(comparison));
                return Table(group, comparison);
            });
        return statuses.Contains(ExitCode.Failed) ? ExitCode.Failed : statuses.Max();
    }

    private async Task<int> RepairAsync(Run run)
    {
        var force = run.Line.GetValue(_force);
        if (force && run.Groups is [var journal, var leases])
            throw ToolException.Usage(
                "--force trusts one leader, but these servers have two groups. Nothing was done. Add "
                + $"--group {journal.Name} for the journal, or --group {leases.Name}.");

        foreach (var (group, server) in await FindServerAsync(run))
            await run.Outcomes.ChangeAsync(group, async () =>
                Table(group, await group.Commands.RepairAsync(server, force, run.Stop)));
        return ExitCode.Done;
    }

    // Only a leader lists the members, so a single group is not asked, and needs no quorum here.
    private async Task<IEnumerable<(ServerGroup Group, ServerId Server)>> FindServerAsync(Run run)
    {
        var id = run.Line.GetValue(_server)!.Value;
        if (run.Groups is [var only]) return [(only, id)];

        var rosters = await new GroupMembers(run.Groups, journal: null, isJson: false, console)
            .RequireAllAsync(run.Stop);
        return GroupSeat.Find(rosters, id).Select(seat => (seat.Roster.Group, seat.Member?.Server ?? id));
    }

    private GroupOutcome Table(ServerGroup group, ReplicaComparison comparison) => new(
        () => ComparisonTable.Write(
            comparison, console.Out, console.UsesColour,
            $"{JournalProgram.Name} repair --cluster {group.Commands.Name} --group {group.Name}"),
        ComparisonTable.ToJson(comparison));

    private sealed record Run(
        ParseResult Line, ServerGroup[] Groups, GroupOutcomes Outcomes, CancellationToken Stop);
}
