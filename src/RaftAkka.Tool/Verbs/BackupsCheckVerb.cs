using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Verbs;

/// <summary>The subcommand <c>backups check</c>.</summary>
internal static class BackupsCheckVerb
{
    public static Verb Make(ToolConsole console, string program, NodeMachine? journal)
    {
        var (location, goal) = (BackupsVerbs.TargetArgument(), BackupsVerbs.GoalOption());
        var verb = new Verb(
            "check",
            "Tests the backups by restoring all groups into a temporary directory. The command verifies "
            + "every byte of the backups. For a key-value store, it also replays the backed-up log. The log "
            + "of a journal is replayed only if you run the check with the tool raftakka-journal. The output "
            + "names each Raft group whose log was not replayed. The temporary directory is created in "
            + "TMPDIR, which needs room for twice the size of the full backup, plus the backed-up log. Exit "
            + "status 0: every byte is intact; 1: a backup object or a group is corrupt, unreadable or "
            + "missing, or a replay failed.",
            $"{program} backups check s3://backups/shop",
            $"{program} backups check /mnt/backups --to 2026-03-01T12:00:00Z")
        {
            location, goal,
        };
        verb.SetAction(async (result, stop) =>
        {
            using var target = BackupsVerbs.Open(result.GetRequiredValue(location), console.Error.WriteLine);
            var restore = new DirectoryRestore(target)
            {
                Goal = result.GetValue(goal),
                Choices = RestoreChoices.Unchanged,
                Progress = BackupsVerbs.Progress(console),
                RequireAllGroups = new MissingGroups(target).Refuse,
            };
            var copy = ScratchFolder.Create("raftakka-check-");
            try
            {
                await ReplayAsync(
                    restore.Run(copy.FullName, new ServerId("check"), stop), journal, console, stop);
                return ExitCode.Done;
            }
            finally
            {
                copy.Delete(recursive: true);
            }
        });
        return verb;
    }

    private static async Task ReplayAsync(
        IReadOnlyList<(string Directory, RestoredGroup Group)> restored, NodeMachine? journal,
        ToolConsole console, CancellationToken stop)
    {
        List<string> damages = [];
        foreach (var (place, group) in restored)
        {
            console.Warn([.. group.Warnings]);
            var report = DataDirectory.Inspect(place);
            damages.AddRange([.. group.Skipped, .. report.Damages]);
            if (report.Verdict != DataVerdict.Valid)
            {
                damages.Add($"The restored directory of {group} is not valid.");
            }
            else if (TrialServer.MachineOf(report, journal) is not { } machine)
            {
                console.Out.WriteLine(
                    $"restorable: {group}\nnot replayed: group {group.Identity.Group}, because no state "
                    + "machine of this program reads its state."
                    + (journal is null ? " For a journal, use raftakka-journal." : ""));
                console.Out.WriteLine(LastEntryOf(group));
            }
            else if (await TrialServer.ReplayAsync(report, machine, stop) is { } problem)
            {
                damages.Add($"A server cannot start from {group}: {problem}");
            }
            else
            {
                console.Out.WriteLine($"restorable: {group}\nreplayed: group {group.Identity.Group}");
                console.Out.WriteLine(LastEntryOf(group));
            }
        }

        if (damages.Count > 0) throw ToolException.Failed(string.Join('\n', damages));

        BackupsVerbs.WritePosition(restored, console.Out);
    }

    private static string LastEntryOf(RestoredGroup group) =>
        $"group {group.Identity.Group}: last {InspectionText.At(group.Last)}";
}
