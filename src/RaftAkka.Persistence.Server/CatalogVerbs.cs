using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using System.Text.Json;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommand <c>catalog</c>, and its subcommand <c>accept</c>.</summary>
internal sealed class CatalogVerbs(ToolConsole console)
{
    private const string Statuses = " Exit status 0: done; 1: the journal has no catalog; 2: wrong usage; "
        + "3: no answer; 4: not permitted.";

    // Limits each shown value, because a class's shape or the list of builds would fill the screen.
    private const int ShownBytesMax = 200;

    private readonly Argument<string> _code = new("CODE")
    {
        Description = "The code in the refusal, such as 3fa9c170.",
    };

    public Verb Make()
    {
        var accept = new Verb(
            "accept",
            "Accepts a change for which a release of your application was refused. The refused instances "
                + "start within seconds. The change may hide stored data or change its meaning, and you "
                + "cannot take the acceptance back." + Statuses,
            "raftakka-journal catalog accept --seed 127.0.0.1:4051 3fa9c170") { _code }
            .WithJournal(console, AcceptAsync);
        accept.Validators.Add(RequireOwnOptions);
        return new Verb(
            "catalog",
            "Lists what the journal knows about your application: its aggregates, the stored classes with "
                + "their shapes, and the accepted changes. Each release is compared with this catalog. Each "
                + "line has these tab-separated fields: kind, subject, the journal's last offset when the "
                + "entry was stored, and value. Only --json shows long values." + Statuses,
            "raftakka-journal catalog --seed 127.0.0.1:4051") { accept }.ReadingJournal(console, ListAsync);
    }

    // Rejects options before 'accept': they would apply to 'catalog', and 'accept' would go to the default
    // cluster.
    private static void RequireOwnOptions(CommandResult accept)
    {
        if (((CommandResult)accept.Parent!).Children.Any(child => child is OptionResult { Implicit: false }))
            accept.AddError("Write the options after 'accept'.");
    }

    private static async Task<CatalogContent> ReadAsync(VerbRun run) =>
        await run.Journal.ReadCatalogAsync(run.Stop) ?? throw ToolException.Failed(
            "The journal has no catalog, because it has not adopted feature level 7. 'status' says why.");

    private static string LineOf(VerbRun run, CatalogEntry entry)
    {
        var parts = entry.Name.Split('/', 2);
        var (kind, subject, offset) = (parts[0], parts.ElementAtOrDefault(1) ?? "", entry.Offset);
        var shown = entry.Value.Length > ShownBytesMax
            ? $"({entry.Value.Length} bytes)"
            : Encoding.UTF8.GetString(entry.Value.Span);
        var value = JsonElement.Parse(entry.Value.Span);
        return run.Format(new { kind, subject, offset, value }, kind, subject, offset, shown);
    }

    private async Task<int> ListAsync(VerbRun run)
    {
        var entries = (await ReadAsync(run)).Under("").OrderBy(entry => entry.Name, StringComparer.Ordinal);
        await new Listing(console, run.IsJson ? [] : ["KIND", "SUBJECT", "OFFSET", "VALUE"])
            .WriteAsync(entries.Select(entry => LineOf(run, entry)).ToAsyncEnumerable());
        return ExitCode.Done;
    }

    private async Task<int> AcceptAsync(VerbRun run)
    {
        var code = run.Line.GetRequiredValue(_code);
        if (!Conflict.IsCode(code))
            throw ToolException.Usage(
                $"invalid code '{MessageText.Line(code)}': no refusal can have it. Copy it again.");

        // Fail if there is no catalog: no release can have been refused, and the write would adopt feature
        // level 7.
        await ReadAsync(run);
        await run.Journal.TryChangeCatalogAsync(revision: null, [Conflict.AcceptanceOf(code)], run.Stop);
        await console.Out.WriteLineAsync(
            run.Format(new { accepted = code }, $"The change {code} is accepted."));
        return ExitCode.Done;
    }
}
