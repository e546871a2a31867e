using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using RaftAkka.Backups;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs that read a backup target: <c>backups</c>, and <c>restore</c> from a target.</summary>
internal static class BackupsVerbs
{
    public static Command Make(ToolConsole console) =>
        new("backups", "Shows and checks the backups that a cluster has taken by itself. Changes none of them.")
        {
            List(console), Check(console),
        };

    /// <summary>Whether an argument names a target, and so no backup file.</summary>
    public static bool IsTarget(string source) => BackupTargets.IsAddress(source) || Directory.Exists(source);

    public static Option<DateTimeOffset?> TimeOption() => new("--to")
    {
        Description = $"The moment of a backup target to restore: {RestoreTimes.Expected}. Default: latest.",
        HelpName = "TIME",
        CustomParser = ParseTime,
    };

    /// <summary>Opens a target. A wrong location is a mistake of usage.</summary>
    public static IBackupTarget Open(string location)
    {
        if (!IsTarget(location))
            throw ToolException.Usage($"'{location}' is neither a folder nor s3://bucket/prefix.");

        try
        {
            return BackupTargets.At(location);
        }
        catch (BackupTargetException invalid)
        {
            throw ToolException.Usage(invalid.Message);
        }
    }

    public static int Restore(DirectoryRestore restore, string directory, ServerId server, ToolConsole console)
    {
        foreach (var (place, group) in restore.Run(directory, server, CancellationToken.None))
        {
            console.Warn(group.Damages);
            console.Error.WriteLine($"ok, {place} contains {group}");
        }

        console.Error.WriteLine("Start this server, and the others with empty directories.");
        return ExitCode.Done;
    }

    private static Verb List(ToolConsole console)
    {
        var location = TargetArgument();
        var json = new Option<bool>("--json") { Description = "Write one JSON document to standard output." };
        var verb = new Verb(
            "list",
            "Lists the times to which each group can be restored, in UTC. Exit status 0: the latest moment of "
            + "each group is among them; 1: it is not, and standard error says why.",
            "raftakka backups list s3://backups/shop")
        {
            location, json,
        };
        verb.SetAction(result =>
        {
            using var target = Open(result.GetRequiredValue(location));
            var groups = DirectoryRestore.CataloguesOf(target, only: null, CancellationToken.None);
            if (result.GetValue(json)) WriteJson(groups, console);
            else WriteTable(groups, console);

            var problems = groups.Select(ProblemOfLatest).OfType<string>().ToList();
            return problems.Count == 0 ? ExitCode.Done : throw ToolException.Failed(string.Join('\n', problems));
        });
        return verb;
    }

    private static Verb Check(ToolConsole console)
    {
        var (location, time) = (TargetArgument(), TimeOption());
        var verb = new Verb(
            "check",
            "Restores all groups into a temporary directory, reads that as a start would, and deletes it. It "
            + "verifies every byte, but runs no state machine. TMPDIR needs room for twice the full backup, and "
            + "for the log. Exit status 0: all is sound; 1: an object is damaged or missing.",
            "raftakka backups check s3://backups/shop",
            "raftakka backups check /mnt/backups --to 2026-03-01T12:00:00Z")
        {
            location, time,
        };
        verb.SetAction((result, stop) =>
        {
            using var target = Open(result.GetRequiredValue(location));
            var restore = new DirectoryRestore(target) { Time = result.GetValue(time) };
            return Task.FromResult(Check(restore, console, stop));
        });
        return verb;
    }

    private static int Check(DirectoryRestore restore, ToolConsole console, CancellationToken stop)
    {
        var copy = Directory.CreateTempSubdirectory("raftakka-check-");
        try
        {
            List<string> damages = [];
            foreach (var (place, group) in restore.Run(copy.FullName, new ServerId("check"), stop))
            {
                var report = DataDirectory.Inspect(place);
                damages.AddRange([.. group.Damages, .. report.Damages]);
                if (report.Verdict == DataVerdict.Valid) console.Out.WriteLine($"restorable: {group}");
            }

            return damages.Count == 0 ? ExitCode.Done : throw ToolException.Failed(string.Join('\n', damages));
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    private static Argument<string> TargetArgument() =>
        new("TARGET") { Description = "The servers' raft.backup.target: a folder, or s3://bucket/prefix." };

    private static DateTimeOffset? ParseTime(ArgumentResult result)
    {
        if (!RestoreTimes.TryParse(result.Tokens[0].Value, out var time))
            result.AddError($"invalid time '{result.Tokens[0].Value}': expected {RestoreTimes.Expected}.");
        return time;
    }

    private static string? ProblemOfLatest(BackupCatalogue group)
    {
        try
        {
            group.PlansForLatest();
            return null;
        }
        catch (UnusableBackupException problem)
        {
            return problem.Message;
        }
    }

    private static void WriteTable(IEnumerable<BackupCatalogue> groups, ToolConsole console)
    {
        var table = new Table("group", "from", "until", "history");
        foreach (var group in groups)
            foreach (var range in group.Ranges)
                table.Add(
                    colour: null, $"{group.Group}", BackupCatalogue.Text(range.From), BackupCatalogue.Text(range.Until),
                    $"{range.History}");
        table.Write(console.Out, console.UsesColour);
    }

    private static void WriteJson(IEnumerable<BackupCatalogue> groups, ToolConsole console) =>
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
                }),
            }),
        }));
}
