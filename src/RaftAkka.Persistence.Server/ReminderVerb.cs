using System.CommandLine;
using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The verb <c>reminders</c>.</summary>
internal static class ReminderVerb
{
    public static Verb Make(ToolConsole console)
    {
        var recipient = new Argument<string?>("RECIPIENT")
        {
            Description = "An actor's name, TYPE/ID for an entity, or TYPE/ for a shard type. Default: all.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var limit = new Option<int?>("--limit")
        {
            Description = "End after this number of lines.",
            HelpName = "COUNT",
            CustomParser = Parse.Count("limit", 1, int.MaxValue),
        };
        return new Verb(
            "reminders",
            "Lists the pending reminders. A line has recipient, key, due time, interval, unacknowledged "
                + "attempts, manifest and payload, with tabs between them. Exit status 0: done; 1: no "
                + "journal; 2: wrong usage; 3: no answer; 4: not permitted.",
            "raftakka-journal reminders --seed 127.0.0.1:4051 orders/") { recipient, limit }
            .WithJournal(console, async run =>
            {
                var name = run.Line.GetValue(recipient) ?? "";
                var bytes = ClientVerb.Name(name, "recipient", JournalLimits.ReminderNameBytesMax);
                var isPrefix = name.IndexOf('/', StringComparison.Ordinal) == name.Length - 1;
                await foreach (var stored in run.Journal.ListRemindersAsync(
                    isPrefix ? bytes : [.. bytes, 0xFF], run.Line.GetValue(limit) ?? long.MaxValue, run.Stop))
                {
                    var raw = RawReminder.Of(stored);
                    console.Out.WriteLine(run.IsJson
                        ? Encoding.UTF8.GetString(raw.ToJson())
                        : ReadVerbs.Columns(
                            raw.Recipient, raw.Key, raw.Due, $"{raw.Interval}", raw.Attempts, raw.Manifest,
                            raw.Payload));
                    console.RequireReader();
                }

                return ExitCode.Done;
            });
    }
}
