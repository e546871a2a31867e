using System.CommandLine;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Moving;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommand <c>messages</c>, and its subcommands.</summary>
internal sealed class MessageVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: no such message or class, or refused; 2: "
        + "wrong usage; 3: no answer, so the outcome is unknown; 4: not permitted.";

    private const string Example = "--seed 127.0.0.1:4051 orders/42 '$from/cart-7/r0000000000000002.0001'";

    private readonly Option<string?> _class = new("--class")
    {
        Description = "Take only the messages to this class, which is a recipient's part before its slash.",
        HelpName = "CLASS",
    };

    private readonly Option<string?> _recipient = new("--recipient")
    {
        Description = "List only the messages to this recipient.",
        HelpName = "RECIPIENT",
    };

    private readonly Option<MessageState?> _listedState =
        StateOption("List only the messages in this state.", Enum.GetValues<MessageState>());

    private readonly Option<MessageState?> _retriedState = StateOption(
        "With --all, the state of the messages to retry. Default: failing.",
        [MessageState.Failing, MessageState.Parked]);

    private readonly Option<int?> _limit = new("--limit")
    {
        Description = "Stop the list after this many lines.",
        HelpName = "COUNT",
        CustomParser = Parse.Count("limit", 1, int.MaxValue),
    };

    private readonly Option<bool> _all = new("--all")
    {
        Description = "Retry all failing messages, in place of one.",
    };

    public Verb Make() => new(
        "messages",
        "Lists, retries, parks, drops and pauses the pending messages between aggregates.",
        "raftakka-journal messages list --seed 127.0.0.1:4051")
    {
        new Verb(
            "list",
            "Lists the pending messages, and the reminders that have had an attempt or are parked. Each line "
                + "has these tab-separated fields: recipient, key, type, state, failures, time of the last "
                + "error, and last error. With --json, it also has the sender, the due time and the next "
                + "attempt. Any pause is named on standard error." + Statuses,
            "raftakka-journal messages list --seed 127.0.0.1:4051 --class orders --state failing")
            { _class, _recipient, _listedState, _limit }
            .ReadingJournal(console, ListAsync),
        Retry(),
        ForOne(
            "park",
            "Keeps a message, and ends its attempts until a retry. Its sender's later messages to that "
                + "recipient wait behind it.",
            ParkAsync),
        ForOne(
            "drop",
            "Removes a message, whose effect is lost for good. Its sender's next message runs now. The "
                + "command prints the removed message with the fields of a list, and its payload. With "
                + "--json, it prints the message's line of an export file.",
            DropAsync),
        ForClass(
            "pause",
            "Stops the messages and reminders to one class. Without a class, it stops all of them, and all "
                + "projections. Commands, queries and views go on. A pause outlasts restarts.",
            isPaused: true),
        ForClass("resume", "Ends the pause with the same argument. Any other pause stays.", isPaused: false),
    };

    private static string NameOf(MessageState state) => state switch
    {
        MessageState.Paced => "paced",
        MessageState.Failing => "failing",
        MessageState.Parked => "parked",
        _ => "pending",
    };

    private static Option<MessageState?> StateOption(string help, MessageState[] states) => new("--state")
    {
        Description = help,
        HelpName = string.Join('|', states.Select(NameOf)),
        CustomParser = result =>
            Parse.OneOf<MessageState?>(result, [.. states.Select(one => (NameOf(one), (MessageState?)one))]),
    };

    private static (Argument<string?> Recipient, Argument<string?> Key) NameArguments(ArgumentArity arity) =>
    (
        new("RECIPIENT") { Description = "The message's recipient, as its list shows it.", Arity = arity },
        new("KEY") { Description = "The message's key. Put it in single quotes for a shell.", Arity = arity }
    );

    private static MessageClient ClientOf(VerbRun run) => new(() => run.Journal);

    private static string Checked(string? text, string what)
    {
        ClientVerb.Name(text ?? "", what, JournalLimits.ReminderNameBytesMax);
        return text ?? "";
    }

    // Accepts a trailing slash, because the subcommand 'reminders' prints a shard type that way.
    private static string? ClassOf(string? text) =>
        text is null ? null
        : Checked(text, "class").Split('/') is [not "" and var name, .. var rest] && rest is [] or [""] ? name
        : throw ToolException.Usage(
            $"invalid class '{MessageText.Line(text)}': expected the part of a recipient before its slash.");

    // Suggests quotes for a key with a leading slash: a shell turns an unquoted $from/cart-7/… into
    // /cart-7/….
    private static ToolException NotFound(string recipient, string key) => ToolException.Failed(
        $"'{MessageText.Line(recipient)}' has no pending message with the key '{MessageText.Line(key)}'. "
        + (key.StartsWith('/')
            ? "A message's key begins with $from, so put it in single quotes."
            : "It may have been handled meanwhile. 'messages list' shows those that are pending."));

    private static string LineOf(VerbRun run, MessageInfo one)
    {
        var (state, time) = (NameOf(one.State), one.LastErrorTime?.UtcDateTime);
        return run.Format(
            new
            {
                one.Recipient,
                one.Key,
                one.Type,
                state,
                one.Failures,
                lastErrorTime = time,
                one.LastError,
                one.Sender,
                due = one.Due.UtcDateTime,
                nextAttempt = one.NextAttempt?.UtcDateTime,
            },
            one.Recipient, one.Key, one.Type, state, one.Failures, (object?)time ?? "", one.LastError ?? "");
    }

    private Verb Retry()
    {
        var (recipient, key) = NameArguments(ArgumentArity.ZeroOrOne);
        return new Verb(
            "retry",
            "Delivers a message now, also a parked one, and resets its failures. It still waits behind its "
                + "sender's earlier messages, for the limit of its type, and for the end of a pause."
                + Statuses,
            "raftakka-journal messages retry --seed 127.0.0.1:4051 --all --class orders --state parked",
            $"raftakka-journal messages retry {Example}")
            { recipient, key, _all, _class, _retriedState }
            .WithJournal(
                console, run => RetryAsync(run, run.Line.GetValue(recipient), run.Line.GetValue(key)));
    }

    private Verb ForOne(string name, string help, Func<VerbRun, string, string, Task<int>> act)
    {
        var (recipient, key) = NameArguments(ArgumentArity.ExactlyOne);
        return new Verb(name, help + Statuses, $"raftakka-journal messages {name} {Example}")
            { recipient, key }
            .WithJournal(console, run => act(
                run, Checked(run.Line.GetValue(recipient), "recipient"),
                Checked(run.Line.GetValue(key), "key")));
    }

    private Verb ForClass(string name, string help, bool isPaused)
    {
        var argument = new Argument<string?>("CLASS")
        {
            Description = "The part of a recipient before its slash. Default: all classes and projections.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        return new Verb(
            name, help + Statuses, $"raftakka-journal messages {name} --seed 127.0.0.1:4051 orders")
            { argument }
            .WithJournal(console, run => SetPausedAsync(run, ClassOf(run.Line.GetValue(argument)), isPaused));
    }

    private async Task<int> ListAsync(VerbRun run)
    {
        var recipient = run.Line.GetValue(_recipient);
        var filter = new MessageFilter
        {
            Class = ClassOf(run.Line.GetValue(_class)),
            Recipient = recipient is null ? null : Checked(recipient, "recipient"),
            State = run.Line.GetValue(_listedState),
        };
        var messages = ClientOf(run).ListAsync(filter, run.Stop);
        if (run.Line.GetValue(_limit) is { } limit) messages = messages.Take(limit);
        string[] titles = ["RECIPIENT", "KEY", "TYPE", "STATE", "FAILURES", "TIME", "LAST ERROR"];
        await new Listing(console, run.IsJson ? [] : titles)
            .WriteAsync(messages.Select(one => LineOf(run, one)));
        await WarnOfPausesAsync(run, filter.Class ?? recipient?.Split('/')[0]);
        return ExitCode.Done;
    }

    private async Task<int> RetryAsync(VerbRun run, string? recipient, string? key)
    {
        var filter = new MessageFilter
        {
            Class = ClassOf(run.Line.GetValue(_class)),
            State = run.Line.GetValue(_retriedState),
        };
        var isAll = run.Line.GetValue(_all);
        if (isAll ? recipient is not null : key is null)
            throw ToolException.Usage("A retry takes either RECIPIENT and KEY, or --all.");
        if (!isAll && filter is not { Class: null, State: null })
            throw ToolException.Usage("--class and --state are only for a retry with --all.");

        var retried = isAll ? await ClientOf(run).RetryAllAsync(filter, run.Stop)
            : await ClientOf(run).RetryAsync(Checked(recipient, "recipient"), Checked(key, "key"), run.Stop)
                ? 1
                : throw NotFound(recipient!, key!);
        Write(run, new { retried }, $"Retried {retried} {(retried == 1 ? "message" : "messages")}.");
        var status = await WarnOfPausesAsync(run, filter.Class ?? recipient?.Split('/')[0]);
        if (isAll && filter.State is not MessageState.Parked
            && status.Classes.Any(one => one.Parked > 0 && one.Class == (filter.Class ?? one.Class)))
            console.Warn(["Parked messages stay parked. To retry those, add --state parked."]);
        return ExitCode.Done;
    }

    private async Task<int> ParkAsync(VerbRun run, string recipient, string key)
    {
        if (!await ClientOf(run).ParkAsync(recipient, key, run.Stop)) throw NotFound(recipient, key);

        var retry = MessageAdvice.Command("messages retry", recipient, key);
        Write(run, new { parked = 1 }, $"Parked 1 message. To let it run again: {retry}");
        return ExitCode.Done;
    }

    // Prints the whole message, because this output is its only remaining copy.
    private async Task<int> DropAsync(VerbRun run, string recipient, string key)
    {
        var dropped = await ClientOf(run).DropAsync(recipient, key, run.Stop)
            ?? throw NotFound(recipient, key);
        var raw = RawReminder.Of(dropped.Stored);
        console.Out.WriteLine(run.IsJson
            ? Encoding.UTF8.GetString(raw.ToJson())
            : $"{LineOf(run, dropped)}\t{ReadVerbs.Columns(ReadVerbs.Shown(raw.SerializerId, raw.Payload))}"
                + ReadVerbs.HeadersColumn(console, run, raw.Headers));
        console.Error.WriteLine("Dropped 1 message.");
        return ExitCode.Done;
    }

    private async Task<int> SetPausedAsync(VerbRun run, string? name, bool isPaused)
    {
        try
        {
            if (isPaused) await ClientOf(run).PauseAsync(name, run.Stop);
            else await ClientOf(run).ResumeAsync(name, run.Stop);
        }
        catch (KeyNotFoundException e)
        {
            throw ToolException.Failed(e.Message);
        }

        var what = name is null
            ? "all messages, reminders and projections"
            : $"the messages and reminders for '{MessageText.Line(name)}'";
        Write(
            run, new { @class = name, done = isPaused ? "paused" : "resumed" },
            isPaused ? $"Paused {what}. Running handlers finish." : $"Ended any pause of {what}.");
        if (!isPaused) await WarnOfPausesAsync(run, className: null);
        return ExitCode.Done;
    }

    /// <param name="run">The run.</param>
    /// <param name="className">Null for the pauses of all classes.</param>
    private async Task<DeliveryStatus> WarnOfPausesAsync(VerbRun run, string? className)
    {
        DeliveryStatus status = new(IsAllPaused: false, []);
        try
        {
            status = await ClientOf(run).GetStatusAsync(run.Stop);
        }
        catch (RaftClientException) when (!run.Stop.IsCancellationRequested)
        {
            // Ignored: the command has already succeeded, and a role that is limited to some names may not
            // read the status.
        }

        if (status.IsAllPaused)
            console.Warn([$"Everything is paused. To end that: {MessageAdvice.Command("messages resume")}"]);
        var paused = status.Classes.Where(one => one.IsPaused && one.Class == (className ?? one.Class));
        foreach (var one in paused)
            console.Warn([
                $"The class '{MessageText.Line(one.Class)}' is paused. To end that: "
                + MessageAdvice.Command("messages resume", one.Class),
            ]);
        return status;
    }

    // Prints the text unescaped, because escapes would break the commands in it.
    private void Write(VerbRun run, object json, string text) =>
        console.Out.WriteLine(run.IsJson ? run.Format(json) : text);
}
