using System.CommandLine;
using System.Text.Json.Nodes;
using RaftAkka.Operations;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The verbs <c>inspect</c> and <c>recover</c>, for all groups of a stopped server.</summary>
internal static class DirectoryVerbs
{
    private const string BothGroups =
        " If the application uses WithRaftCluster, pass the application's directory, which contains both the "
            + "journal and the leases.";

    public static Verb Inspect(ToolConsole console)
    {
        var verb = DataVerbs.Inspect(JournalProgram.Name, (directory, isJson) =>
        {
            var reports = new ServerDirectory(directory).Groups.Select(DataDirectory.Inspect).ToList();
            if (isJson)
                console.WriteBytes(
                    JsonLine.Of(new JsonObject { ["groups"] = reports.ToJson(InspectionJson.Of) }));
            else
                reports.ForEach(report => InspectionText.Write(report, console));

            // Damage counts most.
            var statuses = reports.ConvertAll(DataVerbs.ExitCodeOf);
            return statuses.Contains(ExitCode.Failed) ? ExitCode.Failed : statuses.Max();
        });
        verb.Description += BothGroups;
        return verb;
    }

    public static Verb Recover(ToolConsole console)
    {
        var group = new Option<GroupName?>("--group")
        {
            Description = "Recover only this Raft group, instead of both the journal and the leases. Use "
                + "this option if the other group still has a majority of its servers, or has no data.",
            HelpName = "NAME",
            CustomParser = Parse.GroupName,
        };
        var verb = RecoverVerb.Make(
            console, JournalProgram.Name,
            (directory, line) => new ServerDirectory(directory).GroupsToRecover(line.GetValue(group)));
        verb.Add(group);
        verb.Description += BothGroups + " To choose the survivor, compare the last entries of the journal. "
            + "The command checks the data of both Raft groups before it changes anything. "
            + "If the command is interrupted, run it again.";
        return verb;
    }
}
