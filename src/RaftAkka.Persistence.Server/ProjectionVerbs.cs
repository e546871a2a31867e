using System.CommandLine;
using System.Globalization;
using RaftAkka.Persistence.Queries;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommand <c>projections</c>, and its subcommands.</summary>
internal sealed class ProjectionVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: no such projection, or refused; 2: wrong "
        + "usage; 3: no answer, so the outcome is unknown; 4: not permitted.";

    private readonly Option<string> _after = new("--after")
    {
        Description = "Begin after this offset. Pass 'end' to begin after the last event.",
        HelpName = "OFFSET",
        DefaultValueFactory = _ => "0",
    };

    private readonly Option<bool> _repeat = new("--repeat-effects")
    {
        Description = "Store the emitted events, reminders and messages of all events again.",
    };

    private readonly Argument<string> _offset = new("OFFSET") { Description = "The event's offset." };

    private readonly Argument<string> _class = new("CLASS") { Description = "The class's stored name." };

    private readonly Option<string> _prefix = new("--prefix")
    {
        Description = "Show only the keys that begin with this text.",
        HelpName = "TEXT",
        DefaultValueFactory = _ => "",
    };

    private delegate Task Work(VerbRun run, ProjectionClient client, string name);

    public Verb Make()
    {
        var reset = Change(
            "reset", "reset", "Restarts a projection from the beginning, or from the offset in --after. The "
                + "projection's running totals and its list of skipped events are deleted. The journal "
                + "stores emitted events, reminders and messages only for the events that the handler has "
                + "never handled, such as the skipped ones.",
            (run, client, name) => client.ResetAsync(
                name, run.Line.GetValue(_repeat), Offset(run.Line.GetRequiredValue(_after)), run.Stop));
        reset.Add(_after);
        reset.Add(_repeat);
        var skip = Named(
            "skip", "Skips the event at which a projection is stuck. To find that event's offset, run "
                + "'projections list'. The handler that is running for the event is canceled, and the event "
                + "is recorded as skipped.",
            SkipAsync, "sales 42");
        skip.Add(_offset);
        var drop = Named(
            "drop-class", "Lets a projection pass over the events of a class that another release has "
                + "listed, and the running one lacks. Only a reset brings those events back. A release that "
                + "has the class lists it again when it starts.",
            DropClassAsync, "sales OrderRefunded");
        drop.Add(_class);
        var totals = Reading(
            "totals", "Shows the running totals that a projection has computed, each with its key.",
            (run, client, name) => WriteAsync(run, TotalsAsync(run, client, name), "KEY", "TOTAL"));
        totals.Add(_prefix);
        return new Verb(
            "projections", "Lists, pauses and resets projections, and skips their events.",
            "raftakka-journal projections list --seed 127.0.0.1:4051")
        {
            new Verb(
                "list",
                "Lists the projections. Each line has these tab-separated fields: name, tag (* for all "
                    + "events), state, workers, offset, lag in seconds, skipped events and failures."
                    + Statuses,
                "raftakka-journal projections list --seed 127.0.0.1:4051")
                .ReadingJournal(console, ListAsync),
            Reading(
                "skipped", "Shows the events that a projection has skipped. Each line has these "
                    + "tab-separated fields: offset, id, sequence number, time and error.",
                (run, client, name) => WriteAsync(
                    run,
                    client.GetSkippedAsync(name, run.Stop).Select(e =>
                        run.Format(e, e.Offset, e.PersistenceId, e.SequenceNr, e.Time.UtcDateTime, e.Error)),
                    "OFFSET", "ID", "NUMBER", "TIME", "ERROR")),
            totals,
            Change(
                "pause", "paused", "Pauses a projection. It stays paused across restarts. The command waits "
                    + "up to 30 s for running handlers to finish.",
                (run, client, name) => client.PauseAsync(name, null, run.Stop)),
            Change("resume", "resumed", "Lets a paused projection continue.",
                (run, client, name) => client.ResumeAsync(name, run.Stop)),
            skip,
            drop,
            reset,
            Change("remove", "removed", "Removes a projection. It fails while an instance of your "
                + "application still runs the projection, and needs 5 s to rule that out.",
                (run, client, name) => client.RemoveAsync(name, run.Stop)),
        };
    }

    private static long Offset(string text) =>
        text.Equals("end", StringComparison.OrdinalIgnoreCase) ? long.MaxValue
        : long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? offset
        : throw ToolException.Usage($"invalid --after '{MessageText.Line(text)}': expected a number or end.");

    private async Task<int> ListAsync(VerbRun run)
    {
        var all = await new ProjectionClient(() => run.Journal).ListAsync(run.Stop);
        await WriteAsync(
            run, all.Select(LineOf).ToAsyncEnumerable(),
            "NAME", "TAG", "STATE", "WORKERS", "OFFSET", "LAG (s)", "SKIPPED", "FAILURES");
        return ExitCode.Done;

        string LineOf(ProjectionStatus status)
        {
            var (state, lagSeconds) = (JournalPanels.StateOf(status), Math.Round(status.Lag.TotalSeconds, 3));
            var (name, tag, workers, _, offset, _, _, skipped, failures) = status;
            return run.Format(
                new { name, tag, state, workers, offset, lagSeconds, skipped, failures },
                name, tag ?? "*", state, workers, offset, lagSeconds.ToString(CultureInfo.InvariantCulture),
                skipped, string.Join(" | ", failures));
        }
    }

    private async IAsyncEnumerable<string> TotalsAsync(VerbRun run, ProjectionClient client, string name)
    {
        const int PageSize = 10_000;
        var prefix = run.Line.GetValue(_prefix) ?? "";
        for (string? after = null; ;)
        {
            var page = await client.ListTotalsAsync(name, prefix, PageSize, after, run.Stop);
            foreach (var (key, total) in page)
                yield return run.Format(
                    new { key, total }, key, total.ToString(CultureInfo.InvariantCulture));
            if (page.Count < PageSize) yield break;

            after = page[^1].Key;
        }
    }

    private async Task SkipAsync(VerbRun run, ProjectionClient client, string name)
    {
        var text = run.Line.GetRequiredValue(_offset);
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            || offset == 0)
            throw ToolException.Usage($"invalid offset '{MessageText.Line(text)}': expected 1 or more.");

        await client.SkipAsync(name, offset, run.Stop);
        Write(
            run, new { name, done = "skipped", offset },
            $"The projection '{name}' has skipped the event at offset {offset}.");
    }

    private async Task DropClassAsync(VerbRun run, ProjectionClient client, string name)
    {
        var eventClass = run.Line.GetRequiredValue(_class);
        await client.DropClassAsync(name, eventClass, run.Stop);
        Write(
            run, new { name, done = "dropped", eventClass },
            $"The projection '{name}' no longer waits for the class {eventClass}.");
    }

    private Verb Change(string verb, string done, string description, Work work) =>
        Named(verb, description, async (run, client, name) =>
        {
            await work(run, client, name);
            Write(run, new { name, done }, $"The projection '{name}' is {done}.");
        });

    private Verb Reading(string verb, string description, Work work, string arguments = "sales") =>
        Named(verb, description, work, arguments, onlyReads: true);

    private Verb Named(
        string verb, string description, Work work, string arguments = "sales", bool onlyReads = false)
    {
        var name = new Argument<string>("NAME") { Description = "The projection's name." };
        var example = $"raftakka-journal projections {verb} --seed 127.0.0.1:4051 {arguments}";
        var named = new Verb(verb, description + Statuses, example) { name };
        return onlyReads ? named.ReadingJournal(console, RunAsync) : named.WithJournal(console, RunAsync);

        async Task<int> RunAsync(VerbRun run)
        {
            try
            {
                await work(run, new ProjectionClient(() => run.Journal), run.Line.GetRequiredValue(name));
                return ExitCode.Done;
            }
            catch (Exception e)
                when (e is KeyNotFoundException or ArgumentException or ProjectionRunsException)
            {
                throw ToolException.Failed(MessageText.Line(e.Message));
            }
            catch (TimeoutException e)
            {
                throw ToolException.Unknown(MessageText.Line(e.Message));
            }
        }
    }

    private Task WriteAsync(VerbRun run, IAsyncEnumerable<string> lines, params string[] titles) =>
        new Listing(console, run.IsJson ? [] : titles).WriteAsync(lines);

    private void Write(VerbRun run, object json, params object[] columns)
    {
        console.Out.WriteLine(run.Format(json, columns));
        console.RequireReader();
    }
}
