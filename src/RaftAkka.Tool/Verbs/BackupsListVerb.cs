using System.CommandLine;
using System.Text.Json.Nodes;
using RaftAkka.Backups;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verb <c>backups list</c>.</summary>
internal static class BackupsListVerb
{
    public static Verb Make(ToolConsole console, string program)
    {
        var location = BackupsVerbs.TargetArgument();
        var json = new Option<bool>("--json") { Description = "Write one JSON document to standard output." };
        var verb = new Verb(
            "list",
            "Lists the points in time to which each Raft group can be restored. Each line shows a range of "
            + "times in UTC, and the cluster that wrote those backups. It also shows the range's log "
            + "indexes, and the id of its history, which is an unbroken stretch of the backed-up log. The "
            + "output ends with the latest restorable position in the log, which you can pass to restore "
            + "--to. A position has the form GROUP/HISTORY@INDEX, and the positions of several groups are "
            + "separated by commas. To restore an earlier position, fill in a history and an index from one "
            + "of the lines. Exit status 0: every group can be restored to its latest point; 1: a group "
            + "cannot be restored to that point, or is missing, and standard error says why.",
            $"{program} backups list s3://backups/shop")
        {
            location, json,
        };
        verb.SetAction(result =>
        {
            using var target = BackupsVerbs.Open(result.GetRequiredValue(location));
            List(target, result.GetValue(json), console);
            return ExitCode.Done;
        });
        return verb;
    }

    /// <exception cref="ToolException">The latest moment cannot be restored.</exception>
    public static void List(IBackupTarget target, bool isJson, ToolConsole console)
    {
        var groups = DirectoryRestore.CataloguesOf(target, only: null, CancellationToken.None);
        var headers = new BackupSources(target);
        var sources = groups.SelectMany(group => group.Histories.Select(history => (
                Key: (group.Group, history.Id),
                Value: headers.Of(history))))
            .ToDictionary();
        var problems =
            groups.Select(group => RefusalOfLatest(target, group, groups)).OfType<string>().ToList();
        problems.AddRange(
            from one in groups
            where one.Head is { } head && headers.HasFailedIn(head)
                && sources[(one.Group, head.Id)] is null
            select $"No full backup of {one.Describe(one.Head!)} could be read. The data may be sound, "
                + "so see the warnings, and try again.");
        var latest = problems.Count == 0
            ? BackupPosition.Join(groups.Select(group => group.Head!.LastPiece!.Position))
            : null;
        if (isJson) WriteJson(groups, sources, latest, console);
        else WriteTable(groups, sources, latest, console);

        console.Warn(headers.Failures);
        console.Warn([.. groups.SelectMany(group => group.Timeline.Steps).Select(step => step.Facts)]);
        new MissingGroups(target).Refuse(groups);
        if (problems.Count > 0) throw ToolException.Failed(string.Join('\n', problems));
    }

    private static string? RefusalOfLatest(
        IBackupTarget target, BackupCatalogue group, IReadOnlyList<BackupCatalogue> all)
    {
        try
        {
            _ = new TargetRestore(target, group, new RestoreGoal.Latest(), all);
            return null;
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException)
        {
            return e.Message;
        }
    }

    private static void WriteTable(
        IEnumerable<BackupCatalogue> groups, Dictionary<(GroupName, HistoryId), ClusterId?> sources,
        string? latest, ToolConsole console)
    {
        var table = new Table("group", "from", "until", "history", "cluster", "indexes");
        foreach (var group in groups)
            foreach (var range in group.Ranges)
                table.Add(
                    colour: null, $"{group.Group}", BackupCatalogue.Text(range.From),
                    BackupCatalogue.Text(range.Until), $"{range.History}",
                    sources[(group.Group, range.History)]?.Value ?? "?",
                    $"{range.First.Index} to {range.Last.Index}");
        table.Write(console.Out, console.UsesColour);
        if (latest is not null) console.Out.WriteLine($"position: {latest}");
    }

    private static void WriteJson(
        IEnumerable<BackupCatalogue> groups, Dictionary<(GroupName, HistoryId), ClusterId?> sources,
        string? latest, ToolConsole console) =>
        console.WriteBytes(JsonLine.Of(new JsonObject
        {
            ["groups"] = groups.ToJson(group => new JsonObject
            {
                ["group"] = $"{group.Group}",
                ["ranges"] = group.Ranges.ToJson(range => new JsonObject
                {
                    ["from"] = BackupCatalogue.Text(range.From),
                    ["until"] = BackupCatalogue.Text(range.Until),
                    ["history"] = $"{range.History}",
                    ["cluster"] = sources[(group.Group, range.History)]?.Value,
                    ["firstPosition"] = $"{range.First}",
                    ["lastPosition"] = $"{range.Last}",
                }),
            }),
            ["position"] = latest,
        }));
}
