using System.CommandLine;
using System.Text.Json;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Purging;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommands <c>erase</c> and <c>purge</c>.</summary>
internal static class EraseVerbs
{
    public static Verb Erase(ToolConsole console)
    {
        var argument = new Argument<string>("ID") { Description = "The persistence id." };
        var recipient = new Option<string>("--recipient")
        {
            Description = "The actor that has the persistence id: its name, or TYPE/ID for a sharded entity. "
                + "The erase also removes its reminders. The catalog knows the recipient of an aggregate.",
            HelpName = "RECIPIENT",
        };
        var force = new Option<bool>("--force")
        {
            Description = "Drop the pending messages to the id, and lose their effect for good. Otherwise "
                + "the erase waits for them for up to --timeout, and fails if one remains.",
        };
        return new Verb(
            "erase",
            "Removes a persistence id with its events, tags, snapshots and reminders. The messages that it "
                + "has sent still arrive. The data stays on the disks until a purge. Exit status 0: erased, "
                + "now or before; 1: no such id, or refused; 2: wrong usage; 3: the outcome is unknown or "
                + "the erase is unfinished, so run the command again; 4: not permitted.",
            "raftakka-journal erase --seed 127.0.0.1:4051 account-7") { argument, recipient, force }
            .WithJournal(console, async run =>
            {
                var id = run.Line.GetRequiredValue(argument);
                var name = ClientVerb.Name(id);

                // Check before erasing: even the erase of an unknown id can leave a mark, for a lagging
                // projection.
                var wasErased = (await run.Journal.GapsAsync(run.Stop, name)).ErasedAt > 0;
                var first = await EraseAsync(run, name, new EraseOptions
                {
                    Named = run.Line.GetValue(recipient) is { } text ? RecipientOf(run, text) : null,
                    DropsMessages = run.Line.GetValue(force),

                    // Do not wait when offline: no message is delivered while the application is stopped.
                    Timeout = run.IsOffline ? default : ((IOrderingClient)run.Raft).Timeout,
                });
                if (first is not ({ HasRemovedId: true } or { Dropped: > 0 }) && !wasErased)
                    throw ToolException.Failed($"The journal has no id '{id}'.");

                if (first is { Dropped: > 0 and var count })
                    console.Error.WriteLine(
                        $"Dropped {(count == EraseContinues.DroppedMax ? "at least " : "")}{count} pending "
                        + $"{(count == 1 ? "message" : "messages")} to the id.");
                var erased = first is { HasRemovedId: true };
                console.Out.WriteLine(
                    run.IsJson ? JsonSerializer.Serialize(new { persistenceId = id, erased })
                    : erased ? $"Erased '{MessageText.Line(id)}'. The next purge removes it from the disks."
                    : $"The id '{MessageText.Line(id)}' was erased before. Any later messages to it stay: "
                        + "see 'messages list'.");
                return ExitCode.Done;
            });
    }

    public static Verb Purge(ToolConsole console) => new Verb(
        "purge",
        "Removes all deleted and erased data from the files of every server and view. The servers rewrite "
            + "their state one after another, and keep serving clients meanwhile. Backups are not purged. "
            + "After an erase, the leader does this by itself within a week. Exit status 0: everything is "
            + "purged; 1: a server refused, or a message of an erased id is pending; 2: wrong usage; 3: a "
            + "server or view does not answer; 4: not permitted. It is safe to run the command again.",
        "raftakka-journal purge --seed 127.0.0.1:4051").WithJournal(console, async run =>
        {
            var patience = run.IsOffline ? TimeSpan.Zero : (TimeSpan?)null;
            await new JournalPurge(run.Raft, run.Journal) { Patience = patience }.RunAsync(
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

    private static async Task<EraseContinues?> EraseAsync(VerbRun run, byte[] id, EraseOptions options)
    {
        try
        {
            return await run.Journal.EraseAsync(id, run.Stop, options);
        }
        catch (CommandNotAppliedException e) when (e.InnerException is EraseRefusedException)
        {
            throw ToolException.Failed(e.Message);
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
}
