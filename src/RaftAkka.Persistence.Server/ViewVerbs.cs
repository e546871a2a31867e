using System.CommandLine;
using System.Globalization;
using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Projections;
using RaftAkka.Persistence.Views;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The verb <c>views</c>, with the verbs below it.</summary>
internal sealed class ViewVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: no such view or copy, or refused; 2: wrong "
        + "usage; 3: no answer, so the outcome is unknown; 4: not permitted.";

    private readonly Argument<string> _removed = new("NAME") { Description = "The view's name." };
    private readonly Argument<string> _view = new("NAME") { Description = "The view's name." };
    private readonly Argument<string> _copy = new("COPY") { Description = "The copy's id, as in 'list'." };

    public Verb Make() => new(
        "views", "Lists views with their copies, and removes them.",
        "raftakka-journal views list --seed 127.0.0.1:4051")
    {
        new Verb(
            "list",
            "Lists each copy of each view, as it last reported. A line has name, events (* for all), state, "
                + "copy, version, offset, lag in seconds, place and failure, with tabs between them."
                + Statuses,
            "raftakka-journal views list --seed 127.0.0.1:4051").WithJournal(console, ListAsync),
        new Verb(
            "remove",
            "Stops keeping deleted events for a view, as far as no copy has used them for a minute. That "
                + "cannot be undone." + Statuses,
            "raftakka-journal views remove --seed 127.0.0.1:4051 orders") { _removed }
            .WithJournal(console, RemoveAsync),
        new Verb(
            "forget", "Forgets a copy whose folder is gone, so that no purge waits for it." + Statuses,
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

    private static string StateOf(CopyReport? report) => report switch
    {
        null => "unused",
        _ when report.IsSilentAt(DateTime.UtcNow.Ticks) => "silent",
        { Failure.Length: > 0 } => "failing",
        { IsBuilt: false } => "building",
        { LagTicks: > 0 } => "behind",
        _ => "current",
    };

    private async Task<int> ListAsync(VerbRun run)
    {
        var listing = await run.Journal.ListViewsAsync(run.Stop);
        var copies = listing.Copies.ToLookup(
            copy => (copy.View, $"{ViewSelection.Decode(copy.Report.Selection.Span)}"));
        var held = listing.Holds.Select(hold => (Encoding.UTF8.GetString(hold.Name), $"{hold.Selection}"));
        foreach (var (name, events) in held.Union(copies.Select(same => same.Key)).Order())
            foreach (var copy in copies[(name, events)].DefaultIfEmpty())
                WriteCopy(run, name, events, copy);
        return ExitCode.Done;
    }

    private void WriteCopy(VerbRun run, string name, string events, ListedCopy? listed)
    {
        var (state, copy) = (StateOf(listed?.Report), listed?.Id ?? "");
        var report = listed?.Report ?? new CopyReport(Place: "", Selection: default);
        var (version, offset, place, failure) = (report.Version, report.Offset, report.Place, report.Failure);
        var lagSeconds = Math.Round(TimeSpan.FromTicks(report.LagTicks).TotalSeconds, 3);
        Write(
            run, new { name, events, state, copy, version, offset, lagSeconds, place, failure },
            name, events, state, copy, version, offset, lagSeconds.ToString(CultureInfo.InvariantCulture),
            place, failure);
    }

    private async Task<int> RemoveAsync(VerbRun run)
    {
        var name = run.Line.GetRequiredValue(_removed);
        var key = NameOf(name);
        var before = await run.Journal.ListViewsAsync(run.Stop);
        var reply = await run.Journal.ExecuteAsync(new RemoveView(key), run.Stop);

        // That also finishes a removal that was interrupted.
        await run.Journal.ReleaseEventsAsync(run.Stop);
        if (reply is JournalRefusal) throw ToolException.Failed($"The journal has no view '{name}'.");

        var after = await run.Journal.ListViewsAsync(run.Stop);
        var left = after.Holds.FindAll(hold => hold.Name.SequenceEqual(key));
        if (left.Count == before.Holds.Count(hold => hold.Name.SequenceEqual(key)))
            throw ToolException.Failed(
                $"A copy of the view '{name}' has reported within the last minute. Nothing was removed. "
                + "Deploy the application without the view, and wait a minute.");

        string[] places = [.. before.Copies.Where(copy => copy.View == name).Select(copy => copy.Report.Place)];
        var done = left.Count == 0 ? "removed" : "reduced";
        Write(run, new { name, done, places }, left.Count == 0
            ? $"The view '{name}' is removed. No purge covers its folders now, so delete them: "
                + string.Join(", ", places.DefaultIfEmpty("none is known"))
            : $"The journal now keeps only what running copies of '{name}' read: "
                + string.Join("; ", left.Select(hold => hold.Selection)));
        return ExitCode.Done;
    }

    private async Task<int> ForgetAsync(VerbRun run)
    {
        var (name, copy) = (run.Line.GetRequiredValue(_view), run.Line.GetRequiredValue(_copy));
        var command = new ForgetCopy(NameOf(name), NameOf(copy));
        if (await run.Journal.ExecuteAsync(command, run.Stop) is JournalRefusal)
            throw ToolException.Failed($"The journal knows no copy '{copy}' of a view '{name}'.");

        Write(run, new { name, done = "forgotten", copy }, $"The copy {copy} of '{name}' is forgotten.");
        return ExitCode.Done;
    }

    private void Write(VerbRun run, object json, params object[] columns)
    {
        console.Out.WriteLine(run.IsJson
            ? JsonSerializer.Serialize(json, JsonSerializerOptions.Web)
            : ReadVerbs.Columns(columns));
        console.RequireReader();
    }
}
