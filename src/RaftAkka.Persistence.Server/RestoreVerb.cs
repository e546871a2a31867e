using System.CommandLine;
using RaftAkka.Backups;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Server.Groups;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Verbs;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// The <c>restore</c> subcommand. It restores the data directory of an application or of a standalone
/// journal.
/// </summary>
internal sealed class RestoreVerb(ToolConsole console)
{
    private const string Description =
        "Restores a backup into a data directory for a server of a new cluster. The command never overwrites "
        + "existing data. If a restore is interrupted, run it again.\n\n"
        + "Usually you run the command for only one server, and start the other servers with empty data "
        + "directories. The exception is a backup file that you restore under a new name with --cluster. In "
        + "that case, run the command for every server, and give each server its own --id.\n\n"
        + "An application that uses WithRaftCluster has two Raft groups, one for the journal and one for "
        + "leases. Pass the application's data directory in --data, and the command restores each group into "
        + "its own folder there. If a backup target has no backups of the leases group, the command assumes "
        + "that the journal runs without WithRaftCluster. If the data directory nevertheless has a folder "
        + "for leases, the command refuses to restore from that target.\n\n"
        + "Exit status 0: done; 1: the backup is corrupt, or a disk error occurred; 2: wrong usage, and "
        + "nothing was changed.";

    private readonly Argument<string> _source = new("FILE")
    {
        Description = "The backup target or the journal's backup file to restore from. A backup target is "
            + "the folder or bucket in which the servers store their automatic backups. Write it as it "
            + "appears in the servers' settings.",
    };

    private readonly Option<string> _data = new("--data")
    {
        Description = "The directory to restore into. Use the data directory that is configured in the "
            + "server's settings.",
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
        Description = "The id that the restored server will have. If the settings use raft.members, pass the "
            + "server's id from that list. If they use raft.servers, choose any id that no other server has. "
            + $"Default: {GroupPlan.EmbeddedId}.",
        HelpName = "ID",
        CustomParser = Parse.ServerId,
    };

    private readonly Option<GroupName?> _group = new("--group")
    {
        Description = "The name of a Raft group. If FILE is a backup target, the command restores only the "
            + "group with this name. If FILE is a backup file, the command renames the restored group to "
            + "this name.",
        HelpName = "NAME",
        CustomParser = Parse.GroupName,
    };

    private readonly Option<bool> _plain = new("--plain")
    {
        Description = "Restore directly into the data directory, not into a folder inside it. Use this for a "
            + "journal that runs without WithRaftCluster.",
    };

    private readonly Option<RestoreGoal?> _goal = BackupsVerbs.GoalOption();
    private readonly RestoreOptions _choices = new();

    public Verb Make()
    {
        var verb = new Verb(
            "restore", Description,
            $"{JournalProgram.Name} restore s3://backups/shop --data /var/lib/shop --to 2026-03-01T12:00:00Z",
            $"{JournalProgram.Name} restore friday.backup --data /var/lib/shop --cluster shop-2 --id n2")
        {
            _source, _data, _cluster, _id, _group, _plain, _goal, _choices.Paused, _choices.LaterErases,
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
            restore.FromTarget(source, cluster, goal, _choices.OfTarget(line), stop);
        }
        else
        {
            BackupsVerbs.RequireOptionsOfFile(source, cluster, goal);
            restore.FromFile(source, cluster, _choices.OfFile(line));
        }

        return ExitCode.Done;
    }
}
