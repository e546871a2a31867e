using System.CommandLine;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Queries;
using RaftAkka.Persistence.Views;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The <c>views</c> subcommand and its nested subcommands.</summary>
internal sealed class ViewVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: no such view or instance, or refused; 2: "
        + "wrong usage; 3: no answer, so the outcome is unknown; 4: not permitted.";

    private readonly Argument<string> _removed = new("NAME") { Description = "The view's name." };
    private readonly Argument<string> _events = new("EVENTS")
    {
        Description = "The filter that selects the view's events, as shown by 'views list'.",
    };
    private readonly Argument<string> _view = new("NAME") { Description = "The view's name." };
    private readonly Argument<string> _copy = new("COPY")
    {
        Description = "The instance's id, as shown by 'views list'.",
    };

    private readonly Option<bool> _last = new("--last")
    {
        Description = "Confirm that the application no longer has the view. The option is required if EVENTS "
            + "is the only filter that 'views list' still shows for the view.",
    };

    private readonly Argument<string> _skipping = new("NAME") { Description = "The view's name." };
    private readonly Argument<string> _offset = new("OFFSET") { Description = "The event's offset." };
    private readonly Option<bool> _later = new("--later-events")
    {
        Description = "Also skip all later events of the event's persistence id.",
    };
    private readonly Argument<string> _listed = new("NAME") { Description = "The view's name." };

    public Verb Make() => new(
        "views",
        "Lists views (read models), skips their events, and makes the journal forget old views or instances.",
        "raftakka-journal views list --seed 127.0.0.1:4051")
    {
        new Verb(
            "list",
            "Lists the status that each instance of your application last reported for each view. Each line "
                + "has these tab-separated fields: name, event filter (* for all events), state, instance "
                + "id, version, offset, lag in seconds, place (machine and folder) and failure." + Statuses,
            "raftakka-journal views list --seed 127.0.0.1:4051").ReadingJournal(console, ListAsync),
        new Verb(
            "skip",
            "Skips the event at which a view is stuck, on all instances. To find that event's offset, run "
                + "'views list'. A release with other code for the view tries the event again, and skips it "
                + "if it still fails. It is safe to run the command again." + Statuses,
            "raftakka-journal views skip --seed 127.0.0.1:4051 orders 42") { _skipping, _offset, _later }
            .WithJournal(console, SkipAsync),
        new Verb(
            "skipped",
            "Shows the skips of a view. Each line has these tab-separated fields: offset, id, sequence "
                + "number, time, whether the id's later events are included, and state. The state says what "
                + "the latest release does with the event: skipped, handled, or pending if no instance has "
                + "tried it yet." + Statuses,
            "raftakka-journal views skipped --seed 127.0.0.1:4051 orders") { _listed }
            .ReadingJournal(console, ListSkippedAsync),
        new Verb(
            "remove",
            "Frees the deleted events that the journal keeps for a view. When your application deletes "
                + "events that a view (a read model) uses, the journal keeps them so that the view can be "
                + "rebuilt. After this command, the journal no longer keeps the events that match the filter "
                + "EVENTS for this view. You cannot get the freed events back."
                + Statuses,
            "raftakka-journal views remove --seed 127.0.0.1:4051 orders 'order-*'")
            { _removed, _events, _last }
            .WithJournal(console, RemoveAsync),
        new Verb(
            "forget", "Makes the journal forget that an instance has a copy of a view. Each instance of your "
                + "application keeps its own copy of a view (a read model), and 'purge' waits until every "
                + "copy has been purged. If an instance's copy no longer exists, use this command so that "
                + "'purge' stops waiting for that copy." + Statuses,
            "raftakka-journal views forget --seed 127.0.0.1:4051 orders 5f0c9a17e2d3") { _view, _copy }
            .WithJournal(console, ForgetAsync),
    };

    private static byte[] NameOf(string text)
    {
        var name = Encoding.UTF8.GetBytes(text);
        return ProjectionRecord.IsName(name) ? name : throw ToolException.Usage(
            $"invalid name '{MessageText.Line(text)}': expected 1 to {JournalLimits.ProjectionNameMax} "
            + "letters, digits, dots, dashes or underscores.");
    }

    // It is not an error if the view or copy to remove has disappeared since it was listed.
    private static async Task ExecuteAsync(VerbRun run, ViewCommand command)
    {
        var reply = await run.Journal.ExecuteAsync(command, run.Stop);
        if (reply is ImportUnfinished)
            throw ToolException.Failed("An import into the journal is unfinished. Nothing was changed.");
        if (reply is ViewInUse)
            throw ToolException.Failed(
                "An instance has read these events within the last minute, so the view still needs them. "
                + "Nothing was removed. 'views list' shows that instance.");
    }

    private static async Task<List<ListedSkip>> SkipsOfAsync(VerbRun run, string name)
    {
        var (key, listing) = (NameOf(name), await run.Journal.ListViewsAsync(run.Stop));
        if (!listing.Holds.Exists(one => one.Name.SequenceEqual(key)))
            throw ToolException.Failed($"The journal has no view '{name}'.");

        var skips = await run.Journal.ListSkipsAsync(listing.Marks.SkipRevision, run.Stop);
        return skips.FindAll(one => one.View == name);
    }

    // Waits up to five seconds for an instance to use the skip. A stuck instance polls the journal every
    // second.
    private static async Task<ViewSkip?> AwaitUseAsync(VerbRun run, string name, long offset)
    {
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(TimeSpan.FromMilliseconds(100), run.Stop))
        {
            var skip = (await SkipsOfAsync(run, name)).Find(one => one.Offset == offset)?.Skip;
            if (skip is null or { IsUsed: true } || waited.Elapsed > TimeSpan.FromSeconds(5)) return skip;
        }
    }

    private async Task<int> ListAsync(VerbRun run)
    {
        var listing = await run.Journal.ListViewsAsync(run.Stop);
        var copies = listing.Copies.ToLookup(
            copy => (copy.View, $"{ViewSelection.Decode(copy.Report.Selection.Span)}"));
        var held = listing.Holds.Select(hold => (Encoding.UTF8.GetString(hold.Name), $"{hold.Selection}"));
        var lines = held.Union(copies.Select(same => same.Key)).Order().SelectMany(
            view => copies[view].DefaultIfEmpty(), (view, copy) => LineOf(run, view.Item1, view.Item2, copy));
        string[] titles =
            ["VIEW", "EVENTS", "STATE", "INSTANCE", "VERSION", "OFFSET", "LAG (s)", "PLACE", "FAILURE"];
        await new Listing(console, run.IsJson ? [] : titles).WriteAsync(lines.ToAsyncEnumerable());
        return ExitCode.Done;
    }

    private static string LineOf(VerbRun run, string name, string events, ListedCopy? listed)
    {
        var state = listed is null ? "unused" : JournalPanels.StateOf(listed.Report, DateTimeOffset.UtcNow);
        var copy = listed?.Id ?? "";
        var report = listed?.Report ?? new CopyReport(Place: "", Selection: default);
        var (version, offset, place, failure) = (report.Version, report.Offset, report.Place, report.Failure);
        var lagSeconds = Math.Round(TimeSpan.FromTicks(report.LagTicks).TotalSeconds, 3);
        return run.Format(
            new { name, events, state, copy, version, offset, lagSeconds, place, failure },
            name, events, state, copy, version, offset, lagSeconds.ToString(CultureInfo.InvariantCulture),
            place, failure);
    }

    private async Task<int> SkipAsync(VerbRun run)
    {
        var (name, text) = (run.Line.GetRequiredValue(_skipping), run.Line.GetRequiredValue(_offset));
        if (!long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset)
            || offset == 0)
            throw ToolException.Usage($"invalid offset '{MessageText.Line(text)}': expected 1 or more.");

        var command = new SkipViewEvent(NameOf(name), offset, run.Line.GetValue(_later));
        try
        {
            await run.Journal.SkipViewEventAsync(command, run.Stop);
        }
        catch (Exception e) when (e is KeyNotFoundException or ArgumentException or InvalidOperationException)
        {
            throw ToolException.Failed(MessageText.Line(e.Message));
        }

        // An instance only uses the skip if it fails at that event, so a mistyped offset has no effect. Tell
        // the operator whether the skip was used.
        var skip = await AwaitUseAsync(run, name, offset);
        var (isUsed, laterEvents) = (skip?.IsUsed is true, skip?.CoversLater is true);
        Write(
            run, new { name, done = isUsed ? "skipped" : "recorded", offset, laterEvents },
            isUsed
                ? $"The view '{name}' skips the event at offset {offset}"
                    + (laterEvents ? ", and the later events of its id." : ".")
                : $"The skip is recorded, but no instance of the view '{name}' has used it yet. An instance "
                    + $"only skips the event at offset {offset} if it fails there. 'views list' shows them.");
        return ExitCode.Done;
    }

    private async Task<int> ListSkippedAsync(VerbRun run)
    {
        var lines = (await SkipsOfAsync(run, run.Line.GetRequiredValue(_listed))).Select(one =>
        {
            var (_, offset, skip, persistenceId, sequenceNr) = one;
            var (time, laterEvents) = (new DateTimeOffset(skip.Ticks, TimeSpan.Zero), skip.CoversLater);
            var state = skip.IsUsed switch { true => "skipped", false => "handled", null => "pending" };
            return run.Format(
                new { offset, persistenceId, sequenceNr, time, laterEvents, state },
                offset, persistenceId, sequenceNr, time.UtcDateTime, laterEvents ? "yes" : "no", state);
        });
        string[] titles = ["OFFSET", "ID", "NUMBER", "TIME", "LATER EVENTS", "STATE"];
        await new Listing(console, run.IsJson ? [] : titles).WriteAsync(lines.ToAsyncEnumerable());
        return ExitCode.Done;
    }

    private async Task<int> RemoveAsync(VerbRun run)
    {
        var (name, events) = (run.Line.GetRequiredValue(_removed), run.Line.GetRequiredValue(_events));
        var (key, listing) = (NameOf(name), await run.Journal.ListViewsAsync(run.Stop));
        var own = listing.Holds.FindAll(one => one.Name.SequenceEqual(key));
        var hold = own.Find(one => MessageText.Line($"{one.Selection}") == events)
            ?? throw ToolException.Failed(
                $"The journal has no view '{name}' with the events '{MessageText.Line(events)}'. If its "
                + "removal was interrupted, 'purge' finishes it.");
        if (own.Count == 1 && !run.Line.GetValue(_last))
            throw ToolException.Failed(
                $"The view '{name}' has no other events, and could not be built again without the deleted "
                + "ones. Nothing was removed. If the application no longer has the view, add --last.");

        await ExecuteAsync(run, new RemoveView(key, hold.Selection.Encode()));
        await run.Journal.MarkCopiesWithoutHoldAsync(run.Stop);
        await run.Journal.ReleaseEventsAsync(run.Stop);
        var copies = listing.Copies.Where(copy => own.Count == 1 && copy.View == name);
        string[] folders = [.. copies.Select(copy => copy.Report.Place)];
        Write(
            run, new { name, done = "removed", events, folders },
            $"The journal no longer keeps '{events}' for the view '{name}'." + (folders is [] ? ""
                : $" No purge covers its folders now, so delete them: {string.Join(", ", folders)}"));
        return ExitCode.Done;
    }

    private async Task<int> ForgetAsync(VerbRun run)
    {
        var (name, copy) = (run.Line.GetRequiredValue(_view), run.Line.GetRequiredValue(_copy));
        var command = new ForgetCopy(NameOf(name), NameOf(copy));
        var known = (await run.Journal.ListViewsAsync(run.Stop)).Copies;
        if (!known.Exists(one => one.View == name && one.Id == copy))
            throw ToolException.Failed($"The journal knows no instance '{copy}' of a view '{name}'.");

        await ExecuteAsync(run, command);
        Write(run, new { name, done = "forgotten", copy }, $"The instance {copy} of '{name}' is forgotten.");
        return ExitCode.Done;
    }

    private void Write(VerbRun run, object json, params object[] columns)
    {
        console.Out.WriteLine(run.Format(json, columns));
        console.RequireReader();
    }
}
