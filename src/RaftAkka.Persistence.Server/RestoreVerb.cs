using System.CommandLine;
using RaftAkka.Backups;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>The verb <c>restore</c>, for the directory of an application or of a journal alone.</summary>
internal sealed class RestoreVerb(ToolConsole console)
{
    private const string Description =
        "Creates the data directory of one server of a new cluster from a backup. The command never "
        + "overwrites existing data. Usually you restore only one server, and start the others with empty "
        + "data directories. If FILE is a backup file and you pass --cluster, restore every server instead, "
        + "each with its own --id. If a restore is interrupted, run it again.\n\n"
        + "If the application uses WithRaftCluster, pass the application's directory. Each group is restored "
        + "into its own folder there. A backup target without backups of the leases is treated as the target "
        + "of a standalone journal. Such a target is refused if the directory has a folder for leases.\n\n"
        + "Exit status 0: done; 1: the backup is corrupt, or a disk error occurred; 2: wrong usage, and "
        + "nothing was changed.";

    private readonly Argument<string> _source = new("FILE")
    {
        Description = "A backup target, as in the servers' settings, or a backup file of a journal.",
    };

    private readonly Option<string> _data = new("--data")
    {
        Description = "The data directory, as in the server's settings.",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<ClusterId?> _cluster = new("--cluster")
    {
        Description = "A different name for the new cluster, for example to rehearse a restore. Default: the "
            + "old name.",
        HelpName = "NAME",
        CustomParser = Parse.ClusterId,
    };

    private readonly Option<ServerId?> _id = new("--id")
    {
        Description = "The server's id in raft.members. If you configure a list of servers instead, choose "
            + $"any id that no other server has. Default: {GroupPlan.EmbeddedId}.",
        HelpName = "ID",
        CustomParser = Parse.ServerId,
    };

    private readonly Option<GroupName?> _group = new("--group")
    {
        Description = "If FILE is a backup target, restore only this group. If FILE is a backup file, give "
            + "the group this name.",
        HelpName = "NAME",
        CustomParser = Parse.GroupName,
    };

    private readonly Option<bool> _plain = new("--plain")
    {
        Description = "Restore directly into the data directory, not into a folder inside it. Use this for a "
            + "journal that runs without WithRaftCluster.",
    };

    private readonly Option<RestoreGoal?> _goal = BackupsVerbs.GoalOption();

    public Verb Make()
    {
        var verb = new Verb(
            "restore", Description,
            $"{JournalProgram.Name} restore s3://backups/shop --data /var/lib/shop --to 2026-03-01T12:00:00Z",
            $"{JournalProgram.Name} restore friday.backup --data /var/lib/shop --cluster shop-2 --id n2")
        {
            _source, _data, _cluster, _id, _group, _plain, _goal,
        };
        verb.SetAction((line, stop) => Task.FromResult(Run(line, stop)));
        return verb;
    }

    private int Run(ParseResult line, CancellationToken stop)
    {
        var (source, cluster) = (line.GetRequiredValue(_source), line.GetValue(_cluster));
        var goal = line.GetValue(_goal);
        var server = line.GetValue(_id) ?? new ServerId(GroupPlan.EmbeddedId);
        var restore = new GroupRestore(new ServerDirectory(line.GetRequiredValue(_data)), server, console)
        {
            IsPlain = line.GetValue(_plain),
            Group = line.GetValue(_group),
        };
        if (BackupsVerbs.IsTarget(source))
        {
            restore.FromTarget(source, cluster, goal, stop);
        }
        else
        {
            BackupsVerbs.RequireOptionsOfFile(source, cluster, goal);
            restore.FromFile(source, cluster);
        }

        return ExitCode.Done;
    }
}
