using System.CommandLine;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Snapshots;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The verbs that work on files, without a cluster: <c>inspect</c> and <c>restore</c>.</summary>
internal static class DataVerbs
{
    private const string RestoreDescription =
        "Creates the data directory of one server of a new cluster from a backup. Run it for one server, start "
        + "that as usual, and start the others empty. Only if FILE is a file and you give --cluster, run it for "
        + "each server instead, with the same FILE and NAME. Several groups get a folder each. "
        + "The servers start with the state of the backup and with its client "
        + "sessions, so a command that was applied before is not applied again. The members are those of the servers' "
        + "files. Run 'raftakka init' afterwards only with dns: in raft.servers, or if you use raft.servers "
        + "and have restored each server. "
        + "A file is verified before anything is written, and a directory that is not empty is "
        + "refused. After an interrupted restore, no node starts with the directory: run the restore again. "
        + "Keys keep their revisions; the store's own revision jumps ahead, so that fencing tokens do not repeat. "
        + "A journal's offsets jump likewise, and readers beyond the last restored offset fail. "
        + "Exit status 0: done; 1: the backup is damaged, or a disk error; 2: wrong usage, nothing was changed.";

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
            "Shows what a data directory contains, and whether it is valid. Reads every byte, like a start, and changes "
                + "nothing. The server must not run, and cannot start during the inspection. "
                + "Exit status 0: valid; 1: damaged, with advice; 2: not a data directory, or not readable; "
                + "3: a running node uses it.",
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
            Description = "A backup target, which is a folder or s3://bucket/prefix. Or a file of 'raftakka backup' or "
                + "'etcdctl snapshot save', also from etcd 3.4 to 3.6.",
        };
        var data = new Option<string>("--data")
        {
            Description = "The new server's data directory. It must be empty or missing.",
            HelpName = "DIR",
            Required = true,
        };
        var cluster = new Option<ClusterId?>("--cluster")
        {
            Description = "Another name for the new cluster, such as for a rehearsal. Write it into the servers' files, "
                + "too. Default: the old name, and the new cluster replaces the old one.",
            HelpName = "NAME",
            CustomParser = Parse.ClusterId,
        };
        var id = new Option<ServerId?>("--id")
        {
            Description = "The new server's id in the new cluster.",
            HelpName = "ID",
            CustomParser = Parse.ServerId,
            Required = true,
        };
        var group = new Option<GroupName?>("--group")
        {
            Description = "The group's new name, so that it can share a port with another group. Default: the name in the backup. "
                + "With a target, the only group to restore.",
            HelpName = "NAME",
            CustomParser = Parse.GroupName,
        };
        var goal = BackupsVerbs.GoalOption();
        var verb = new Verb(
            "restore",
            RestoreDescription,
            "raftakka restore s3://backups/orders --data /var/lib/raft/n1 --id n1 --to 2026-03-01T12:00:00Z",
            "raftakka restore friday.backup --data /var/lib/raft/n1 --cluster orders-2 --id n1",
            "raftakka restore friday.backup --data /var/lib/raft/n2 --cluster orders-2 --id n2")
        {
            file, data, cluster, id, group, goal,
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
                        Progress = BackupsVerbs.Progress(console),
                    });

            BackupsVerbs.RequireOptionsOfFile(result.GetRequiredValue(file), result.GetValue(cluster), result.GetValue(goal));
            var (name, server) = (result.GetValue(cluster), result.GetRequiredValue(id)!.Value);
            using var ofEtcd = EtcdBackup.From(result.GetRequiredValue(file), console);
            RestoreFile(
                ofEtcd?.File ?? result.GetRequiredValue(file), result.GetRequiredValue(data), name, server,
                result.GetValue(group), console);
            if (name is null) console.Error.WriteLine(BackupsVerbs.NextSteps("raftakka"));
            return ExitCode.Done;
        });
        return verb;
    }

    /// <summary>Restores a file into the directory of one group, and reports that.</summary>
    public static void RestoreFile(
        string file, string directory, ClusterId? cluster, ServerId server, GroupName? group, ToolConsole console)
    {
        var restored = Restoration.Run(file, directory, cluster, server, group);
        using var snapshots = ReadOnlyDisk.Unlocked(Path.Combine(directory, SnapshotFileNames.Directory));
        var end = OffsetMarker.Find(snapshots);
        console.Warn(WarningsOfJournalsAbove(Path.GetFullPath(directory)));
        console.Error.WriteLine(
            $"ok, {directory} contains the data of server {server} of cluster {cluster ?? StoredIdentity.In(directory)!.Cluster}, "
            + $"up to index {restored.Last.Index}" + (end is null ? "" : $"; last offset {end.Offset}"));
    }

    // No refusal, because the journals of one application may be inside each other.
    private static IEnumerable<string> WarningsOfJournalsAbove(string directory)
    {
        var own = new DirectoryInfo(Path.TrimEndingDirectorySeparator(directory));
        for (var above = own.Parent; above is not null; above = above.Parent)
            if (File.Exists(Path.Combine(above.FullName, SnapshotFileNames.Directory, OffsetMarker.Name)))
                yield return $"{above.FullName} has another journal, and a server that starts there does not "
                    + $"use the backup. To use it, set data-directory to {own.FullName}.";
    }
}
