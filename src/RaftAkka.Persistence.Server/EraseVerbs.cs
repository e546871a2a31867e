using System.CommandLine;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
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
        var recipient = new Option<string>("--recipient")
        {
            Description = "Also cancel all reminders that are addressed to this recipient, which is the "
                + "actor that owns the persistence id. Pass the actor's name or, for a sharded entity, "
                + "TYPE/ID. For an aggregate, pass REGION/ID, or else the messages that others have sent to "
                + "it stay pending.",
            HelpName = "RECIPIENT",
        };
        return new Verb(
            "erase",
            "Removes a persistence id with its events, tags and snapshots. The data stays on the disks until "
                + "you run 'purge'. Messages that the id has sent and that are still pending never arrive, "
                + "and a warning names them. Exit status 0: erased; 1: no such id, or refused; 2: wrong "
                + "usage; 3: the outcome is unknown or the erase is unfinished, so run the command again; 4: "
                + "not permitted.",
            "raftakka-journal erase --seed 127.0.0.1:4051 account-7") { argument, recipient }
            .WithJournal(console, async run =>
            {
                var id = run.Line.GetRequiredValue(argument);
                var name = ClientVerb.Name(id);
                var named = run.Line.GetValue(recipient) is { } text ? RecipientOf(run, text) : null;
                var reminders = new ErasedReminders(run.Journal, name) { Named = named };
                var first = await EraseAsync(run, console, name, reminders);
                Report(console, reminders);
                if (first is null) throw ToolException.Failed($"The journal has no id '{id}'.");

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
        "Removes all deleted and erased data from the files of every server and view. The servers rewrite "
            + "their state one after another, and keep serving clients meanwhile. Backups are not purged. "
            + "Exit status 0: everything is purged; 1: a server or view refused; 2: wrong usage; 3: a server "
            + "or view does not answer; 4: not permitted. It is safe to run the command again.",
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

    private static async Task<EraseContinues?> EraseAsync(
        VerbRun run, ToolConsole console, byte[] id, ErasedReminders reminders)
    {
        try
        {
            return await run.Journal.EraseAsync(id, run.Stop, reminders);
        }
        finally
        {
            // An interrupted erase may have dropped them too, and a second run would not find them.
            if (reminders.Dropped.Warning is { } warning) console.Warn([warning]);
        }
    }

    private static NamedRecipient RecipientOf(VerbRun run, string text)
    {
        ClientVerb.Name(text, "recipient", JournalLimits.ReminderNameBytesMax);
        return text.Split('/', 2).Contains("")
            ? throw ToolException.Usage(
                $"invalid --recipient '{MessageText.Line(text)}': expected TYPE/ID or an actor's name")
            : new NamedRecipient(run.Journal, text);
    }

    private static void Report(ToolConsole console, ErasedReminders reminders)
    {
        if (reminders is { Named: { } named, CanceledOfNamed: var count })
            console.Error.WriteLine(
                $"Canceled {count} {(count == 1 ? "reminder" : "reminders")} of "
                + $"'{MessageText.Line(named.Name)}'.");

        foreach (var kept in reminders.Kept)
            console.Error.WriteLine(
                $"Kept {kept}: the tool cannot ask that entity whether it has this id. If it has, run "
                + $"'reminders cancel {MessageText.Line(kept.Entity.ToString())}', which also drops the "
                + "pending messages to it. Then erase the id again, because a reminder that has arrived "
                + "meanwhile may have stored new events.");
    }
}
