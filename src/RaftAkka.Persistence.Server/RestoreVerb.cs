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
        "Creates the data of one server of a new cluster from a backup, and replaces nothing. Run it for "
        + "one server, and start the others empty. Only if FILE is a file and you give --cluster, run it for "
        + "each server instead, with its own --id. With WithRaftCluster, give the application's directory: "
        + "each group goes into its folder there. A target without leases is taken for that of a journal "
        + "alone, and refused if the directory has a folder for them. "
        + "After an interruption, run it again. Exit status 0: done; "
        + "1: the backup is damaged, or a disk error; 2: wrong usage, nothing was changed.";

    private readonly Argument<string> _source = new("FILE")
    {
        Description = "A backup target, as in the servers' settings, or the file of a journal's backup.",
    };

    private readonly Option<string> _data = new("--data")
    {
        Description = "The data directory, as in the server's settings.",
        HelpName = "DIR",
        Required = true,
    };

    private readonly Option<ClusterId?> _cluster = new("--cluster")
    {
        Description = "Another name for the new cluster, such as for a rehearsal. Default: the old name.",
        HelpName = "NAME",
        CustomParser = Parse.ClusterId,
    };

    private readonly Option<ServerId?> _id = new("--id")
    {
        Description = "The server's id in raft.members. With a list of servers, any id does that no other "
            + $"server has. Default: {GroupPlan.EmbeddedId}.",
        HelpName = "ID",
        CustomParser = Parse.ServerId,
    };

    private readonly Option<GroupName?> _group = new("--group")
    {
        Description = "With a target, the only group to restore. With a file, the group's new name.",
        HelpName = "NAME",
        CustomParser = Parse.GroupName,
    };

    private readonly Option<bool> _plain = new("--plain")
    {
        Description = "For a journal without WithRaftCluster: restore into the directory itself.",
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
