using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using RaftAkka.Backups;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs that read a backup target: <c>backups</c>, and <c>restore</c> from a target.</summary>
internal static class BackupsVerbs
{
    /// <param name="console">The console.</param>
    /// <param name="program">The program's name.</param>
    /// <param name="journal">Its journal, if it has one.</param>
    public static Command Make(ToolConsole console, string program, NodeMachine? journal) =>
        new("backups", "Shows and checks the backups that a cluster has taken by itself. Changes nothing.")
        {
            List(console, program), Check(console, program, journal),
        };

    /// <summary>Whether an argument names a target, and so no backup file.</summary>
    public static bool IsTarget(string source) => BackupTargets.IsAddress(source) || Directory.Exists(source);

    public static Option<RestoreMoment?> TimeOption() => new("--to")
    {
        Description = $"The moment of a backup target to restore: {RestoreTimes.Expected}. Default: latest.",
        HelpName = "TIME",
        CustomParser = ParseTime,
    };

    public static int Restore(
        string location, string directory, ServerId server, ToolConsole console,
        Func<IBackupTarget, DirectoryRestore> restoreFrom)
    {
        if (!BackupTargets.IsAddress(location)) EtcdSetup.RefuseData(location);
        using var target = Open(location);
        Report(restoreFrom(target).Run(directory, server, CancellationToken.None), console);
        console.Error.WriteLine(
            "Start this server, and the others with empty directories. If raft.servers has dns:, then run "
            + "'raftakka init'. Restart the clients.");
        return ExitCode.Done;
    }

    public static void Report(
        IEnumerable<(string Directory, RestoredGroup Group)> restored, ToolConsole console)
    {
        foreach (var (place, group) in restored)
        {
            console.Warn(group.Damages);
            console.Error.WriteLine($"ok, {place} contains {group}");
        }
    }

    /// <summary>Checks the options of a restore whose source is no target.</summary>
    public static void RequireOptionsOfFile(string file, ClusterId? cluster, DateTimeOffset? time)
    {
        // With the options of a file, opening it names the cause.
        if ((cluster is null || time is not null) && !File.Exists(file))
            throw ToolException.Usage($"There is no file or folder {Described(file)}");
        if (time is not null)
            throw ToolException.Usage("--to needs a backup target: a folder, or s3://bucket/prefix.");
        if (cluster is null)
            throw ToolException.Usage("Option '--cluster' is required unless FILE is a folder or s3://.");
    }

    private static Verb List(ToolConsole console, string program)
    {
        var location = TargetArgument();
        var json = new Option<bool>("--json") { Description = "Write one JSON document to standard output." };
        var verb = new Verb(
            "list",
            "Lists the times to which each group can be restored, in UTC. Exit status 0: the latest moment "
            + "of each group is among them; 1: it is not, and standard error says why.",
            $"{program} backups list s3://backups/shop")
        {
            location, json,
        };
        verb.SetAction(result =>
        {
            using var target = Open(result.GetRequiredValue(location));
            var groups = DirectoryRestore.CataloguesOf(target, only: null, CancellationToken.None);
            if (result.GetValue(json)) WriteJson(groups, console);
            else WriteTable(groups, console);

            var problems = groups.Select(group => group.ProblemOfLatest).OfType<string>().ToList();
            if (problems.Count > 0) throw ToolException.Failed(string.Join('\n', problems));
            return ExitCode.Done;
        });
        return verb;
    }

    private static Verb Check(ToolConsole console, string program, NodeMachine? journal)
    {
        var (location, time) = (TargetArgument(), TimeOption());
        var verb = new Verb(
            "check",
            "Restores all groups into a temporary directory, verifies every byte, and replays the stores. "
            + "raftakka-journal also replays journals. TMPDIR needs room for twice the full backup, and for "
            + "the log. Exit status 0: all is sound; 1: an object is damaged or missing, or a replay fails.",
            $"{program} backups check s3://backups/shop",
            $"{program} backups check /mnt/backups --to 2026-03-01T12:00:00Z")
        {
            location, time,
        };
        verb.SetAction(async (result, stop) =>
        {
            using var target = Open(result.GetRequiredValue(location));
            var restore = new DirectoryRestore(target) { Time = result.GetValue(time)?.Time };
            return await CheckAsync(restore, journal, console, stop);
        });
        return verb;
    }

    private static async Task<int> CheckAsync(
        DirectoryRestore restore, NodeMachine? journal, ToolConsole console, CancellationToken stop)
    {
        var copy = Directory.CreateTempSubdirectory("raftakka-check-");
        try
        {
            List<string> damages = [];
            foreach (var (place, group) in restore.Run(copy.FullName, new ServerId("check"), stop))
            {
                var report = DataDirectory.Inspect(place);
                damages.AddRange([.. group.Damages, .. report.Damages]);
                if (report.Verdict != DataVerdict.Valid) continue;

                if (TrialServer.MachineOf(report, journal) is not { } machine)
                    console.Out.WriteLine(
                        $"restorable: {group}\nnot replayed: group {group.Identity.Group}, because no state "
                        + "machine of this program reads its state. For a journal, use raftakka-journal.");
                else if (await TrialServer.ReplayAsync(report, machine, stop) is { } problem)
                    damages.Add($"A server cannot start from {group}: {problem}");
                else
                    console.Out.WriteLine($"restorable: {group}\nreplayed: group {group.Identity.Group}");
            }

            if (damages.Count > 0) throw ToolException.Failed(string.Join('\n', damages));
            return ExitCode.Done;
        }
        finally
        {
            copy.Delete(recursive: true);
        }
    }

    /// <summary>Opens a target. A wrong location is a mistake of usage.</summary>
    public static IBackupTarget Open(string location)
    {
        if (!IsTarget(location))
            throw ToolException.Usage(File.Exists(location)
                ? $"{location} is a file. Name a backup target: a folder, or s3://bucket/prefix."
                : $"There is no folder {Described(location)}");

        try
        {
            return BackupTargets.At(location);
        }
        catch (BackupTargetException invalid)
        {
            throw ToolException.Usage(invalid.Message);
        }
    }

    private static string Described(string missing) =>
        $"'{missing}'{(Path.IsPathRooted(missing) ? "" : $" in {Environment.CurrentDirectory}")}. Check the "
        + "path, and that its volume is mounted. A bucket is written s3://bucket/prefix.";

    private static Argument<string> TargetArgument() =>
        new("TARGET") { Description = "The servers' raft.backup.target: a folder, or s3://bucket/prefix." };

    private static RestoreMoment ParseTime(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        if (!RestoreTimes.TryParse(text, out var time))
            result.AddError(
                $"invalid time '{text}': expected {RestoreTimes.Expected}.{RestoreTimes.FaultOf(text)}");
        return new RestoreMoment(time);
    }

    private static void WriteTable(IEnumerable<BackupCatalogue> groups, ToolConsole console)
    {
        var table = new Table("group", "from", "until", "history");
        foreach (var group in groups)
            foreach (var range in group.Ranges)
                table.Add(
                    colour: null, $"{group.Group}", BackupCatalogue.Text(range.From),
                    BackupCatalogue.Text(range.Until),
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
