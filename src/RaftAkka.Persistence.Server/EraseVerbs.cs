using System.CommandLine;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The verbs <c>erase</c> and <c>purge</c>.</summary>
internal static class EraseVerbs
{
    public static Verb Erase(ToolConsole console)
    {
        var argument = new Argument<string>("ID") { Description = "The persistence id." };
        return new Verb(
            "erase",
            "Removes an id with its events, tags and snapshots. Its bytes stay on the disks until a purge. "
                + "Exit status 0: erased; 1: no such id, or refused; 2: wrong usage; 3: unknown or "
                + "unfinished, so repeat it; 4: not permitted.",
            "raftakka-journal erase --seed 127.0.0.1:4051 account-7") { argument }
            .WithJournal(console, async run =>
            {
                var id = run.Line.GetRequiredValue(argument);
                var first = await run.Journal.EraseAsync(ClientVerb.Name(id), run.Stop)
                    ?? throw ToolException.Failed($"The journal has no id '{id}'.");

                var erased = first.HasRemovedId;
                console.Out.WriteLine(
                    run.IsJson ? JsonSerializer.Serialize(new { persistenceId = id, erased })
                    : erased ? $"Erased '{MessageText.Line(id)}'. Run 'purge' to clear the disks."
                    : $"The journal has no id '{MessageText.Line(id)}'. Finished an interrupted erase.");
                return ExitCode.Done;
            });
    }

    public static Verb Purge(ToolConsole console) => new Verb(
        "purge",
        "Removes all that is deleted or erased from the files of every server and view. Each rewrites its "
            + "state in turn, while it serves. Backups are not covered. Exit status 0: all are purged; "
            + "1: one has refused; 2: wrong usage; 3: one does not answer; 4: not permitted. Safe to repeat.",
        "raftakka-journal purge --seed 127.0.0.1:4051").WithJournal(console, async run =>
        {
            await new JournalPurge(run.Raft, run.Journal) { AwaitsViews = !run.IsOffline }.RunAsync(
                server => console.Out.WriteLine(run.IsJson
                    ? JsonSerializer.Serialize(new { purged = server.Value })
                    : $"Purged {server}."),
                run.Stop);
            console.Error.WriteLine(
                "No server's files have deleted data now. Backups, exports, clones of disks and the "
                + "directories of removed servers are not covered.");
            foreach (var removed in await RemovedCopy.FindAsync(run.Raft, run.Journal, run.Stop))
                console.Error.WriteLine($"Not covered: {removed}.");
            if ((await run.Journal.ListViewsAsync(run.Stop)).Holds.Count > 0)
                console.Error.WriteLine(
                    "No view's file has an erased id. The servers still keep the events that actors have "
                    + "deleted and a view reads: erase their ids to remove them.");
            return ExitCode.Done;
        });
}
