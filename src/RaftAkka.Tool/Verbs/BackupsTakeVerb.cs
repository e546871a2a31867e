using System.Text.Json.Nodes;
using RaftAkka.Backups;
using RaftAkka.Client;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary><c>raftakka backups take</c>: asks the leader for a full backup in its target.</summary>
internal static class BackupsTakeVerb
{
    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromHours(4);

    public static Verb Make(ToolConsole console)
    {
        var options = new ClientOptions();
        var verb = Describe("raftakka backups take --config hocon/client.conf", options);
        verb.SetAction(async (line, stop) =>
        {
            await using var cluster = RaftCommands.Connect(options.Target(line), console.Warn);
            var name = await RunAsync(cluster.Client, ClientOptions.Timeout(line), stop);
            if (options.IsJson(line))
            {
                console.WriteBytes(JsonLine.Of(Json(name)));
                return ExitCode.Done;
            }

            console.Out.WriteLine(Text(name));
            if (PositionOf(name) is { } position)
                console.Out.WriteLine(BackupsVerbs.PositionLine([position]));
            return ExitCode.Done;
        });
        return verb;
    }

    /// <summary>The verb without its action.</summary>
    public static Verb Describe(string example, ClientOptions options)
    {
        var verb = new Verb(
            "take",
            "Makes the leader store a full backup in its raft.backup.target now. The command waits until the "
                + "leader has verified the backup by reading it back. It then prints the backup's position "
                + "in the log. If you later pass that position to restore --to, you get back all writes from "
                + "before the backup. Once the new backup is verified, a restore of the latest state no "
                + "longer depends on any older backup. Exit status 0: the backup is verified; 1: the backup "
                + "failed; 2: wrong usage; 3: no leader answers, or the backup takes longer than the "
                + "timeout, which is 4h by default; 4: not permitted.",
            example);
        options.AddTo(verb);
        return verb;
    }

    /// <returns>The name of the verified object.</returns>
    public static async Task<string> RunAsync(RaftClient group, TimeSpan? timeout, CancellationToken stop)
    {
        long id = BitConverter.ToUInt32(Guid.NewGuid().ToByteArray());
        var call = new FullBackupCall(id, timeout ?? DefaultTimeout);
        return MessageText.Line(await group.AskAsync(call, stop));
    }

    public static string Text(string name) => $"ok, verified {name}";

    public static JsonObject Json(string name) =>
        new() { ["fullBackup"] = name, ["position"] = PositionOf(name)?.ToString() };

    /// <returns>Null if a later release has named the object.</returns>
    public static BackupPosition? PositionOf(string name) => BackupName.Parse(name)?.Position;
}
