using System.CommandLine;
using System.CommandLine.Parsing;
using RaftAkka.Backups;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Settings;
using RaftAkka.Targets;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The subcommands that read a backup target: <c>backups</c>, and <c>restore</c>.</summary>
internal static class BackupsVerbs
{
    /// <param name="console">The console.</param>
    /// <param name="program">The program's name.</param>
    /// <param name="journal">The program's journal state machine, if it has one.</param>
    /// <param name="take">The program's subcommand that requests a full backup.</param>
    public static Command Make(ToolConsole console, string program, NodeMachine? journal, Verb take) =>
        new("backups", "Lists, checks and takes the backups in a cluster's backup target.")
        {
            BackupsListVerb.Make(console, program),
            BackupsCheckVerb.Make(console, program, journal),
            take,
        };

    /// <summary>Whether an argument is a backup target rather than a backup file.</summary>
    public static bool IsTarget(string source) => BackupTargets.IsAddress(source) || Directory.Exists(source);

    public static Option<RestoreGoal?> GoalOption() => new("--to")
    {
        Description = $"The point in time to restore from a backup target: {RestoreTimes.Expected}. Default: "
            + "latest.",
        HelpName = "POSITION|TIME",
        CustomParser = ParseGoal,
    };

    public static int Restore(
        string location, string directory, ServerId server, ToolConsole console,
        Func<IBackupTarget, DirectoryRestore> restoreFrom)
    {
        if (!BackupTargets.IsAddress(location)) EtcdSetup.RefuseData(location);
        using var target = Open(location, console.Error.WriteLine);
        Report(restoreFrom(target).Run(directory, server, CancellationToken.None), console);
        console.Error.WriteLine(NextSteps("raftakka"));
        return ExitCode.Done;
    }

    /// <summary>Tells the operator what to do after restoring one server.</summary>
    public static string NextSteps(string program) =>
        "Start this server, and the others with empty directories. If raft.servers has dns:, then run "
        + $"'{program} init'. Restart the clients.";

    public static void Report(
        IReadOnlyList<(string Directory, RestoredGroup Group)> restored, ToolConsole console)
    {
        foreach (var (place, group) in restored)
        {
            console.Warn([.. group.Skipped, .. group.Warnings]);
            console.Error.WriteLine($"ok, {place} contains {group}");
            foreach (var effect in group.Effects) console.Error.WriteLine(effect);
        }

        WritePosition(restored, console.Error);
    }

    public static void WritePosition(
        IReadOnlyList<(string Directory, RestoredGroup Group)> restored, TextWriter output)
    {
        foreach (var (_, group) in restored) output.WriteLine(group.Dating);
        output.WriteLine(PositionLine(restored.Select(one => one.Group.Position)));
    }

    public static string PositionLine(IEnumerable<BackupPosition> parts) =>
        $"position: {BackupPosition.Join(parts)}";

    public static RestoreProgress Progress(ToolConsole console) =>
        new(console.Error.WriteLine, TimeProvider.System);

    /// <summary>Checks the options of a restore whose source is not a backup target.</summary>
    public static void RequireOptionsOfFile(string file, ClusterId? cluster, RestoreGoal? goal)
    {
        var needsTarget = goal is not (null or RestoreGoal.Latest);

        // With --cluster and no restore point, a file is clearly meant, and opening it reports why it fails.
        if ((cluster is null || needsTarget) && !File.Exists(file))
            throw ToolException.Usage($"There is no file or folder {Described(file)}");
        if (needsTarget)
            throw ToolException.Usage("--to needs a backup target: a folder, or s3://bucket/prefix.");
    }

    /// <summary>Opens a backup target. An invalid location is a usage error.</summary>
    /// <inheritdoc cref="BackupTargets.At" path="/param"/>
    public static IBackupTarget Open(string location, Action<string>? onBusy = null)
    {
        if (!IsTarget(location))
            throw ToolException.Usage(File.Exists(location)
                ? $"{location} is a file. Name a backup target: a folder, or s3://bucket/prefix."
                : $"There is no folder {Described(location)}");

        try
        {
            return BackupTargets.At(location, onBusy);
        }
        catch (BackupTargetException invalid)
        {
            throw ToolException.Usage(invalid.Message);
        }
    }

    private static string Described(string missing) =>
        $"'{missing}'{(Path.IsPathRooted(missing) ? "" : $" in {Environment.CurrentDirectory}")}. Check the "
        + "path, and that its volume is mounted. A bucket is written s3://bucket/prefix.";

    public static Argument<string> TargetArgument() =>
        new("TARGET")
        {
            Description = "The backup target, as set in the servers' raft.backup.target. It is a folder, or "
                + "s3://bucket/prefix.",
        };

    private static RestoreGoal? ParseGoal(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var goal = RestoreTimes.GoalOf(text);
        if (goal is null)
            result.AddError(
                $"invalid time '{text}': expected {RestoreTimes.Expected}.{RestoreTimes.FaultOf(text)}");
        return goal;
    }
}
