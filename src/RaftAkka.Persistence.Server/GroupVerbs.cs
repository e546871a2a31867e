using System.CommandLine;
using System.Text.Json.Nodes;
using RaftAkka.Backups;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Http;
using RaftAkka.Tool.Live;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The verbs that act on the running servers of a journal, and of the leases beside it.</summary>
internal sealed class GroupVerbs(ToolConsole console)
{
    public const string BothGroups = " An application that uses WithRaftCluster has two Raft groups, one for "
        + "the journal and one for leases, and the command acts on both.";

    private const string Changes = BothGroups + " The command starts a change of members only if both groups "
        + "have a leader. If the change fails in one of the groups, the command reports the failure, and you "
        + "should run it again. If a server has different ids in the two groups, you can pass either id. The "
        + "command finds the same server in the other group by its address.";

    public Verb Status()
    {
        var options = new ClientOptions(ClientVerb.Cluster);
        var verb = new Verb(
            "status",
            "Shows the state of every server. It also shows the problems that the journal knows: overdue "
            + "messages and reminders, and projections and views that fail or lag. They do not change the "
            + "exit status." + BothGroups + " Exit status 0: each group has a quorum; 1: "
            + "the servers belong to another cluster; 2: wrong usage; 3: a group has no quorum, or too few "
            + "servers answered to tell; 4: not permitted. The status is also 3 if none of a group's running "
            + "voters can apply the log, because each of them has met a command that it does not know, or "
            + "has no usable state. In JSON output, unknown values are null.",
            $"{JournalProgram.Name} status --seed 127.0.0.1:4051");
        options.AddTo(verb);
        verb.SetAction((line, stop) => StatusAsync(options.Target(line), options.IsJson(line), stop));
        return WithGroupOptions(verb);
    }

    /// <param name="use">Runs the verbs; null for the servers that the command line names.</param>
    public Verb[] Members(UseMembers? use)
    {
        var verbs = new MemberVerbs(JournalProgram.Name, use ?? UseMembersAsync, ClientVerb.Cluster);
        var (member, transfer) = (verbs.Member(), verbs.Transfer());
        member.Description += Changes;
        transfer.Description += BothGroups;
        member.Subcommands.Single(verb => verb.Name == "remove").Description +=
            " If the application has views (read models), the command also removes the server from the list "
            + "of instances that hold a copy of each view. With TLS, your certificate needs the roles read "
            + "and write for that step. The command prints the folders that may still contain the removed "
            + "server's data.";
        return [WithGroupOptions(member), WithGroupOptions(transfer)];
    }

    public Verb Init()
    {
        var options = new ClientOptions(ClientVerb.Cluster);
        var verb = InitVerb.Describe(JournalProgram.Name, options);
        verb.Description += BothGroups;
        verb.SetAction((line, stop) => InitAsync(options.Target(line), options.IsJson(line), stop));
        return verb;
    }

    public Verb Backup() => KeyVerbs.Backup(JournalProgram.Name, (verb, run) =>
    {
        var options = new ClientOptions(ClientVerb.Cluster);
        options.AddTo(verb);
        verb.Description += " The file contains only the journal. The second Raft group of WithRaftCluster, "
            + "which holds the leases, is left out because the application creates new leases after a "
            + "restore.";
        verb.SetAction(async (line, stop) =>
        {
            await using var finder = new GroupFinder(options.Target(line), console);
            var journal = (await RequireGroupsAsync(finder, "Nothing was done.", stop)).Clients[0];
            return await run(new KeyCommands(journal, options.Results(line, console)), line, stop);
        });
        return WithGroupOptions(verb);
    });

    public Verb TakeBackups()
    {
        var options = new ClientOptions(ClientVerb.Cluster);
        var verb =
            BackupsTakeVerb.Describe($"{JournalProgram.Name} backups take --seed 127.0.0.1:4051", options);
        verb.Description += BothGroups;
        verb.SetAction((line, stop) => TakeBackupsAsync(options.Target(line), options.IsJson(line), stop));
        return WithGroupOptions(verb);
    }

    public Verb Page()
    {
        var (options, http) = (new ClientOptions(ClientVerb.Cluster), PageVerb.HttpOption());
        var verb = new Verb(
            "page",
            "Serves a live status page for running servers. The command prints the page's address, and runs "
                + "until you stop it. The page has no login, so it shows the journal's problems without ids, "
                + "exceptions or content." + BothGroups,
            $"{JournalProgram.Name} page --seed 127.0.0.1:4051");
        options.AddClusterTo(verb);
        verb.Add(http);
        verb.SetAction(async (line, stop) =>
        {
            await using var finder = new GroupFinder(options.Target(line), console);
            var clients = (await RequireGroupsAsync(finder, "No page is served.", stop)).Clients;
            var journal = clients.FirstOrDefault(IsJournal);
            await using var page = await HttpEndpoint.StartPageAsync(
                line.GetValue(http), LiveFeed.Of([.. clients.Select(Observed)], JournalAdvice.In),
                journal is null ? null : JournalOverview.ForPage(journal.Client));
            return await PageVerb.ServeAsync(page, console, stop);
        });
        return WithGroupOptions(verb);

        static ObservedGroup Observed(RaftCommands client) => new(
            IsJournal(client) ? "journal" : "leases", client.Name, client.Settings.Group.Value,
            client.ObserveAsync);
    }

    public static T WithGroupOptions<T>(T verb, bool requiresName = false) where T : Command
    {
        foreach (var inner in verb.Subcommands) WithGroupOptions(inner, requiresName);
        foreach (var option in verb.Options)
            option.Description = option.Name switch
            {
                "--cluster" when !requiresName => ClientVerb.AnyCluster,
                "--group" => "Act only on this Raft group.",
                "--timeout" => "The timeout of each step, such as 500ms, 5s or 2m. The default is 2s for "
                    + "status, 4h for backups take, and 1m for backup, snapshot, verify, repair and member "
                    + "add. Other commands use the timeout in the --config file, or 10s if none is set.",
                "--json" => "Write one JSON document to standard output. The fields are the same as in the "
                    + "output of raftakka. If a command can act on both the journal's Raft group and the "
                    + "leases' group, the document contains a list with those fields for each group.",
                _ => option.Description,
            };
        return verb;
    }

    private static bool IsJournal(RaftCommands client) => client.Settings.Group != GroupFinder.Leases;

    // A position that lacks a group would not restore.
    private static string? Joined(List<BackupPosition?> parts) =>
        parts.Contains(null) ? null : BackupPosition.Join(parts.OfType<BackupPosition>());

    private static string[] LinesOf(string? position) => position is null ? [] : [$"position: {position}"];

    private static ClusterReport Reworded(ClusterReport report) => report with
    {
        Servers = [.. report.Servers.Select(Reworded)],
        Outsiders = [.. report.Outsiders.Select(Reworded)],
    };

    private static ServerReport Reworded(ServerReport server) => server.State is { } state
        ? server with { State = state with { Problems = [.. state.Problems.Select(JournalAdvice.In)] } }
        : server;

    public static async Task<FoundGroups> RequireGroupsAsync(
        GroupFinder finder, string outcome, CancellationToken stop)
    {
        var found = await finder.FindAsync(finder.First.Settings.Timeout, stop);
        return found.Silence is { } silence
            ? throw ToolException.Unknown($"No server answers here. {silence} {outcome}")
            : found;
    }

    private async Task<int> StatusAsync(ClientTarget target, bool isJson, CancellationToken stop)
    {
        await using var finder = new GroupFinder(target, console);
        var search = await finder.FindAsync(RaftCommands.DefaultStatusTimeout, stop);
        var (found, reports) = await GroupStatus.AskAsync(finder, search, stop);
        ServerGroup[] groups = [.. found.Clients.Select(ServerGroup.Of)];

        var outcomes = new GroupOutcomes(groups, isJson, console);
        foreach (var (group, report) in groups.Zip(reports.Select(Reworded)))
            outcomes.Add(group, new GroupOutcome(
                () => StatusTable.Write(report, console.Out, console.UsesColour), StatusJson.Of(report)));

        var areKnown = found.Silence is null || target.Group is not null;
        var position = areKnown ? Joined([.. reports.Select(report => report.Position)]) : null;
        var timeout = target.Timeout ?? RaftCommands.DefaultStatusTimeout;
        var overview = found.Clients.Where((client, at) => IsJournal(client) && reports[at].Serves)
            .FirstOrDefault() is { } journal
            ? await JournalOverview.ReadAsync(journal.Client, timeout, stop)
            : null;
        var problems = overview?.Findings.Select(finding => $"{finding.Title}. {finding.Text}").ToList();
        var limits = overview?.Journal?.Limits;
        outcomes.Write(
            new JsonObject
            {
                ["groupsKnown"] = areKnown,
                ["position"] = position,
                ["journalProblems"] = problems?.ToJson(problem => problem),
                ["journalLimits"] = limits?.ToJson(limit => limit),
            },
            [
                .. problems ?? [], .. limits ?? [],
                .. areKnown ? LinesOf(position) : ["No server has named its groups, so there may be others."],
            ]);
        return areKnown && Array.TrueForAll(reports, report => report.Serves)
            ? ExitCode.Done
            : ExitCode.Unknown;
    }

    private async Task<int> UseMembersAsync(
        ClientTarget target, bool isJson, Func<IMemberCommands, Task<int>> verb, CancellationToken stop)
    {
        await using var finder = new GroupFinder(target, console);
        var found = await RequireGroupsAsync(finder, "Nothing was done.", stop);
        var clients = found.Clients;
        var journal = clients[0].Settings.Group == GroupFinder.Leases
            ? null
            : new JournalClient(clients[0].Client);
        return await verb(new GroupMembers([.. clients.Select(ServerGroup.Of)], journal, isJson, console)
        {
            MayLackGroup = found.MayLackGroup,
        });
    }

    private async Task<int> TakeBackupsAsync(ClientTarget target, bool isJson, CancellationToken stop)
    {
        await using var finder = new GroupFinder(target, console);
        var clients = (await RequireGroupsAsync(finder, "No backup was ordered.", stop)).Clients;
        ServerGroup[] groups = [.. clients.Select(ServerGroup.Of)];
        var outcomes = new GroupOutcomes(groups, isJson, console);
        List<BackupPosition?> parts = [];
        foreach (var (group, client) in groups.Zip(clients))
            await outcomes.ChangeAsync(group, async () =>
            {
                var name = await BackupsTakeVerb.RunAsync(client.Client, target.Timeout, stop);
                parts.Add(BackupsTakeVerb.PositionOf(name));
                return new GroupOutcome(
                    () => console.Out.WriteLine(BackupsTakeVerb.Text(name)), BackupsTakeVerb.Json(name));
            });
        var position = Joined(parts);
        outcomes.Write(new JsonObject { ["position"] = position }, LinesOf(position));
        return ExitCode.Done;
    }

    // The journal comes before the search, because its call waits for servers that have yet to start.
    private async Task<int> InitAsync(ClientTarget target, bool isJson, CancellationToken stop)
    {
        await using var finder = new GroupFinder(target, console);
        var isAnyNew = await InitVerb.RunAsync(finder.First.Client, target.Timeout, console, stop);
        if (!isJson) console.Error.WriteLine(InitVerb.Text($"cluster {finder.First.Name}", isAnyNew));

        var done = $"Group {finder.First.Settings.Group} exists. Repeat the command for the other groups.";
        foreach (var other in (await RequireGroupsAsync(finder, done, stop)).Clients.Skip(1))
        {
            try
            {
                var isNew = await InitVerb.RunAsync(other.Client, target.Timeout, console, stop);
                if (!isJson) console.Error.WriteLine(InitVerb.Text($"{ServerGroup.Of(other)}", isNew));
                isAnyNew |= isNew;
            }
            catch (Exception e) when (Failures.Explain(e) is { } failure)
            {
                throw new ToolException(
                    failure.ExitCode, $"group {other.Settings.Group}: {failure.Message}\n{done}");
            }
        }

        if (isJson) console.WriteBytes(JsonLine.Of(InitVerb.Json(finder.First.Name, isAnyNew)));
        return ExitCode.Done;
    }
}
