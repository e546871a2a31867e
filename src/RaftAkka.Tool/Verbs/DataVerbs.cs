using System.CommandLine;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>
/// The subcommands that work on files, without a cluster: <c>inspect</c> and <c>restore</c>.
/// </summary>
internal static class DataVerbs
{
    private const string RestoreDescription =
        "Restores a backup into a data directory for a server of a new cluster. Usually you run the command "
        + "for only one server, and start the other servers with empty data directories. The exception is a "
        + "backup file that you restore under a new name with --cluster. In that case, run the command for "
        + "every server, with the same file and cluster name.\n\n"
        + "The new cluster takes its list of members from the servers' settings files, and not from the "
        + "backup. If those files use raft.members, you do not need to run 'raftakka init' after the "
        + "restore. If they use raft.servers, run 'raftakka init' in two cases: if the list has a dns: "
        + "entry, or if you have restored every server.\n\n"
        + "The backup records which commands of each client were applied, so a client's retry of such a "
        + "command is not applied again. Each restored key keeps its revision number. New writes get much "
        + "higher revision numbers than before, so that no fencing token is issued twice. In a restored "
        + "journal, new events likewise get much higher offsets. If a reader of the journal had already read "
        + "past the last restored offset, that reader fails.\n\n"
        + "Exit status 0: done; 1: the backup is corrupt, or a disk error occurred; 2: wrong usage, and "
        + "nothing was changed.";

    public static Verb Inspect(ToolConsole console) => Inspect("raftakka", (directory, isJson) =>
    {
        var report = DataDirectory.Inspect(directory);
        if (isJson) InspectionJson.Write(report, console);
        else InspectionText.Write(report, console);
        return ExitCodeOf(report);
    });

    /// <param name="program">The program's name.</param>
    /// <param name="inspect">Gets the directory and whether to write JSON, and returns the exit status.</param>
    public static Verb Inspect(string program, Func<string, bool, int> inspect)
    {
        var directory = new Argument<string>("DIR") { Description = "A server's data directory." };
        var json = new Option<bool>("--json")
        {
            Description = "Write one JSON document to standard output.",
        };
        var verb = new Verb(
            "inspect",
            "Shows what a data directory contains, and whether it is valid. The command reads every byte, as "
                + "a starting server does, and changes nothing. The server must be stopped, and cannot start "
                + "during the inspection. Exit status 0: valid; 1: corrupt, and the output says what to do; "
                + "2: not a data directory, or not readable; 3: a running server is using the directory.",
            $"{program} inspect /var/lib/raft/n1",
            $"{program} inspect --json raftakka-data/n1")
        {
            directory, json,
        };
        verb.SetAction(result => inspect(result.GetRequiredValue(directory), result.GetValue(json)));
        return verb;
    }

    public static int ExitCodeOf(DataReport report) => report.Verdict switch
    {
        DataVerdict.Valid => ExitCode.Done,
        DataVerdict.Damaged => ExitCode.Failed,
        DataVerdict.NotData or DataVerdict.Unreadable => ExitCode.Usage,
        _ => ExitCode.Unknown,
    };

    public static Verb Restore(ToolConsole console)
    {
        var file = new Argument<string>("FILE")
        {
            Description = "The backup target or the backup file to restore from. A backup target is where "
                + "the servers store their automatic backups, and is either a folder or s3://bucket/prefix. "
                + "A backup file is written by 'raftakka backup' or by 'etcdctl snapshot save'. Snapshots "
                + "from etcd 3.4 to 3.6 are supported. The command verifies a backup file before it writes "
                + "anything.",
        };
        var data = new Option<string>("--data")
        {
            Description = "The new server's data directory, which must be empty or not exist yet. If you "
                + "restore several Raft groups, each group gets its own folder in this directory. If a "
                + "restore is interrupted, run it again, because a server refuses to start from a partly "
                + "restored directory.",
            HelpName = "DIR",
            Required = true,
        };
        var cluster = new Option<ClusterId?>("--cluster")
        {
            Description = "A different name for the new cluster, for example to rehearse a restore. Put the "
                + "same name into the servers' settings files. By default, the new cluster keeps the old "
                + "name and replaces the old cluster.",
            HelpName = "NAME",
            CustomParser = Parse.ClusterId,
        };
        var id = new Option<ServerId?>("--id")
        {
            Description = "The id that the restored server will have in the new cluster.",
            HelpName = "ID",
            CustomParser = Parse.ServerId,
            Required = true,
        };
        var group = new Option<GroupName?>("--group")
        {
            Description = "The name of a Raft group. If FILE is a backup target, the command restores only "
                + "the group with this name. If FILE is a backup file, the command renames the restored "
                + "group to this name. Renaming is useful because groups that share a port need different "
                + "names. By default, a group keeps the name that it has in the backup.",
            HelpName = "NAME",
            CustomParser = Parse.GroupName,
        };
        var (goal, choices) = (BackupsVerbs.GoalOption(), new RestoreOptions());
        var verb = new Verb(
            "restore",
            RestoreDescription,
            "raftakka restore s3://backups/orders --data /var/lib/raft/n1 --id n1 --to 2026-03-01T12:00:00Z",
            "raftakka restore friday.backup --data /var/lib/raft/n1 --cluster orders-2 --id n1",
            "raftakka restore friday.backup --data /var/lib/raft/n2 --cluster orders-2 --id n2")
        {
            file, data, cluster, id, group, goal, choices.Paused, choices.LaterErases,
        };
        verb.SetAction(result =>
        {
            if (BackupsVerbs.IsTarget(result.GetRequiredValue(file)))
                return BackupsVerbs.Restore(
                    result.GetRequiredValue(file), result.GetRequiredValue(data), result.GetRequiredValue(id)!.Value, console,
                    target => new(target)
                    {
                        Goal = result.GetValue(goal), Group = result.GetValue(group), Cluster = result.GetValue(cluster),
                        FoldersOf = GroupFolders.Of, RequireAllGroups = new MissingGroups(target).Refuse,
                        Progress = BackupsVerbs.Progress(console), Choices = choices.OfTarget(result),
                    });

            BackupsVerbs.RequireOptionsOfFile(result.GetRequiredValue(file), result.GetValue(cluster), result.GetValue(goal));
            var (name, server) = (result.GetValue(cluster), result.GetRequiredValue(id)!.Value);
            using var ofEtcd = EtcdBackup.From(result.GetRequiredValue(file), console);
            RestoreFile(
                ofEtcd?.File ?? result.GetRequiredValue(file), result.GetRequiredValue(data), name, server,
                result.GetValue(group), choices.OfFile(result), console);
            if (name is null) console.Error.WriteLine(BackupsVerbs.NextSteps("raftakka"));
            return ExitCode.Done;
        });
        return verb;
    }

    /// <summary>Restores a file into the directory of one group, and reports that.</summary>
    public static void RestoreFile(
        string file, string directory, ClusterId? cluster, ServerId server, GroupName? group,
        RestoreChoices choices, ToolConsole console)
    {
        var restored = Restoration.Run(file, directory, cluster, server, group, choices);
        using var snapshots = ReadOnlyDisk.Unlocked(Path.Combine(directory, SnapshotFileNames.Directory));
        var end = OffsetMarker.Find(snapshots);
        console.Warn(WarningsOfJournalsAbove(Path.GetFullPath(directory)));
        if (choices.PauseOf(keepsName: cluster is null) is not null
            && StateLabel.OfNewest(snapshots, StoredIdentity.In(directory)!).Kind == StateKind.Journal)
            console.Error.WriteLine(RestoreChoices.PauseText);
        console.Error.WriteLine(
            $"ok, {directory} contains the data of server {server} of cluster {cluster ?? StoredIdentity.In(directory)!.Cluster}, "
            + $"up to index {restored.Last.Index}" + (end is null ? "" : $"; last offset {end.Offset}"));
    }

    // Only a warning, not an error, because an application may nest the directories of its journals.
    private static IEnumerable<string> WarningsOfJournalsAbove(string directory)
    {
        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(directory));
        for (var above = own.Parent; above is not null; above = above.Parent)
            if (File.Exists(Path.Combine(above.FullName, SnapshotFileNames.Directory, OffsetMarker.Name)))
                yield return $"{above.FullName} has another journal, and a server that starts there does not "
                    + $"use the backup. To use it, set data-directory to {own.FullName}.";
    }
}
