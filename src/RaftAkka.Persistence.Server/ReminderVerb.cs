using System.CommandLine;
using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>
/// The <c>reminders</c> subcommand. <c>cancel</c> is parsed as an argument, not as a nested subcommand,
/// because <c>reminders cancel</c> alone lists the reminders of a recipient named "cancel".
/// </summary>
internal sealed class ReminderVerb(ToolConsole console)
{
    private const string CancelUsage = "To cancel reminders, run 'reminders cancel RECIPIENT [KEY]'.";

    private readonly Argument<string[]> _words = new("RECIPIENT")
    {
        Description =
            "The recipient of the reminders. Pass an actor's name, TYPE/ID for one sharded entity, or TYPE/ "
                + "for all sharded entities of one type. Default: all recipients.",
        Arity = new ArgumentArity(0, 3),
    };

    private readonly Option<int?> _limit = new("--limit")
    {
        Description = "Stop the list after this many lines.",
        HelpName = "COUNT",
        CustomParser = Parse.Count("limit", 1, int.MaxValue),
    };

    private readonly Option<bool> _messages = new("--messages")
    {
        Description = "Also cancel the pending messages from aggregates, which then never arrive.",
    };

    public static Verb Make(ToolConsole console) => new ReminderVerb(console).Make();

    private static bool IsActor(string recipient) =>
        recipient != "" && !recipient.Contains('/', StringComparison.Ordinal);

    // The empty string selects all recipients, and "TYPE/" selects all entities of one type.
    private static bool IsMany(string recipient) =>
        recipient.IndexOf('/', StringComparison.Ordinal) == recipient.Length - 1;

    private static string Hint(string recipient) => IsActor(recipient)
        ? $" For the shard type of that name, write '{MessageText.Line(recipient)}/'."
        : "";

    private static IAsyncEnumerable<StoredReminder> Read(VerbRun run, string recipient, long count)
    {
        var bytes = ClientVerb.Name(recipient, "recipient", JournalLimits.ReminderNameBytesMax);
        return run.Journal.ListRemindersAsync(IsMany(recipient) ? bytes : [.. bytes, 0xFF], count, run.Stop);
    }

    private static IAsyncEnumerable<StoredReminder> Select(VerbRun run, string recipient, string key)
    {
        ClientVerb.Name(key, "key", JournalLimits.ReminderNameBytesMax);
        if (IsMany(recipient)) return Read(run, recipient, long.MaxValue).Where(one => one.Key == key);

        ClientVerb.Name(recipient, "recipient", JournalLimits.ReminderNameBytesMax);
        return AsyncEnumerable.Repeat(new StoredReminder(recipient, key), 1);
    }

    private static async Task<long> CancelAsync(VerbRun run, StoredReminder[] reminders)
    {
        if (reminders is []) return 0;

        return await run.Journal.CancelRemindersAsync(reminders, run.Stop) is RemindersChanged changed
            ? changed.Found
            : throw ToolException.Failed(
                "An import into the journal is unfinished. Run it to its end, and cancel again.");
    }

    private Verb Make() => new Verb(
        "reminders",
        "Lists the pending reminders. Each line has these tab-separated fields: recipient, key, due time, "
            + "interval, unacknowledged attempts, manifest and payload. 'reminders cancel RECIPIENT [KEY]' "
            + "cancels all of the recipient's reminders, or only those with the given key. The pending "
            + "messages from aggregates are stored as reminders, whose keys begin with $from/. "
            + "To act on one of them, use the command 'messages'. "
            + "A cancel without a key spares them, unless you pass --messages. To list "
            + "reminders, you do not need to know the cluster's name. The name is checked only if you give "
            + "one with --cluster or in the --config file. Exit status 0: done; 1: no journal, or nothing to "
            + "cancel; 2: wrong usage; 3: no answer; 4: not permitted.",
        "raftakka-journal reminders --seed 127.0.0.1:4051 orders/",
        "raftakka-journal reminders cancel --seed 127.0.0.1:4051 orders/42 expiry",
        "raftakka-journal reminders cancel --seed 127.0.0.1:4051 orders/")
        { _words, _limit, _messages }
        .WithJournal(console, run => (run.Line.GetValue(_words) ?? []) switch
        {
            [] => ListAsync(run, ""),
            [var recipient] => ListAsync(run, recipient),
            ["cancel", var recipient] => CancelAsync(run, recipient, key: null),
            ["cancel", var recipient, var key] => CancelAsync(run, recipient, key),
            _ => throw ToolException.Usage($"A list takes one recipient. {CancelUsage}"),
        }, onlyReads: line => line.GetValue(_words) is not ["cancel", _, ..]);

    private async Task<int> ListAsync(VerbRun run, string recipient)
    {
        if (run.Line.GetValue(_messages))
            throw ToolException.Usage($"--messages is not for lists. {CancelUsage}");

        var isEmpty = true;
        string[] titles = ["RECIPIENT", "KEY", "DUE", "INTERVAL", "ATTEMPTS", "MANIFEST", "PAYLOAD"];
        var reminders = Read(run, recipient, run.Line.GetValue(_limit) ?? long.MaxValue);
        await new Listing(console, run.IsJson ? [] : titles).WriteAsync(reminders.Select(stored =>
        {
            isEmpty = false;
            var raw = RawReminder.Of(stored);
            return run.IsJson
                ? Encoding.UTF8.GetString(raw.ToJson())
                : ReadVerbs.Columns(
                    raw.Recipient, raw.Key, raw.Due, $"{raw.Interval}", raw.Attempts, raw.Manifest,
                    ReadVerbs.Shown(raw.SerializerId, raw.Payload))
                + ReadVerbs.HeadersColumn(console, run, raw.Headers);
        }));

        var hint = recipient == "cancel" ? $" {CancelUsage}" : Hint(recipient);
        if (isEmpty && IsActor(recipient))
            console.Warn([$"No actor named '{MessageText.Line(recipient)}' has reminders.{hint}"]);
        return ExitCode.Done;
    }

    private async Task<int> CancelAsync(VerbRun run, string recipient, string? key)
    {
        if (recipient == "")
            throw ToolException.Usage("The recipient is empty: expected NAME, TYPE/ID or TYPE/.");
        if (run.Line.GetValue(_limit) is not null) throw ToolException.Usage("--limit is only for lists.");

        var dropsMessages = run.Line.GetValue(_messages);
        if (dropsMessages && key is not null)
            throw ToolException.Usage("--messages is only for a cancel without a key.");

        // The journal stores pending messages as reminders. Keep them unless --messages or a key is given, so
        // that an operator who clears timers does not lose, say, a payment.
        var (canceled, messages, hasSpared) = (0L, 0L, false);
        var selection = key is null ? Read(run, recipient, long.MaxValue) : Select(run, recipient, key);
        await foreach (var some in selection.Chunk(ReminderCalls.CancelsMax))
        {
            var areMessages = some.ToLookup(one => key is null && MessageKeys.IsMessage(one.Key));
            canceled += await CancelAsync(run, [.. areMessages[false]]);
            if (dropsMessages) messages += await CancelAsync(run, [.. areMessages[true]]);
            else hasSpared |= areMessages.Contains(true);
        }

        canceled += messages;
        var noun = key is not null && MessageKeys.IsMessage(key) ? "message" : "reminder";
        if (canceled == 0)
            throw ToolException.Failed(
                $"'{MessageText.Line(recipient)}' has no {noun}"
                + $"{(key is null ? "" : $" with the key '{MessageText.Line(key)}'")}."
                + (hasSpared ? " To cancel its pending messages, pass --messages." : Hint(recipient)));

        console.Out.WriteLine(run.IsJson
            ? JsonSerializer.Serialize(new { canceled }, JsonSerializerOptions.Web)
            : $"Canceled {canceled} {noun}{(canceled == 1 ? "" : "s")}"
                + (messages == 0 ? "." : $", including {messages} message{(messages == 1 ? "" : "s")}."));
        return ExitCode.Done;
    }
}
