using System.CommandLine;
using System.Text.Json;
using RaftAkka.Persistence.Moving;
using RaftAkka.Settings;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Persistence.Server;

/// <summary>The subcommands that copy a journal to a file and back.</summary>
internal static class CopyVerbs
{
    private const string Statuses =
        " Exit status 0: done; 1: refused, with the reason; 2: wrong usage; 3: no answer; 4: not permitted.";

    public static Verb Export(ToolConsole console) => Make(
        console, "export",
        "Exports the journal to a new file of JSON lines. The file contains all events, snapshots, reminders "
            + "and projections, the catalog, and the highest sequence number of each persistence id. If the "
            + "journal changes during the export, the command fails and leaves no file.",
        (journal, path, stop) =>
        {
            using var file = new ExportFile(path);
            return JournalImport.Copy(journal.Export(), file, stop);
        });

    public static Verb Import(ToolConsole console) => Make(
        console, "import",
        "Checks a file that 'export' has written, and copies it into an empty journal. The events keep their "
            + "offsets. If the import is interrupted, run it again. No application can use the journal until "
            + "the import has finished.",
        (journal, path, stop) => JournalImport.Copy(ExportFile.Read(path), journal, stop));

    private static Verb Make(
        ToolConsole console, string name, string description,
        Func<RaftRecords, string, CancellationToken, JournalImportResult> copy)
    {
        var file = new Argument<string>("FILE") { Description = "The path of the export file." };
        var example = $"{JournalProgram.Name} {name} --seed 127.0.0.1:4051 journal.jsonl";
        var verb = new Verb(name, description + Statuses, example) { file };
        return name == "import"
            ? verb.WithJournal(console, RunAsync, mayCreate: true)
            : verb.ReadingJournal(console, RunAsync);

        async Task<int> RunAsync(VerbRun run)
        {
            try
            {
                var done = await JournalCopy.Start(
                    () => copy(new RaftRecords(run.Journal), run.Line.GetRequiredValue(file), run.Stop));
                await console.Out.WriteLineAsync(run.IsJson
                    ? JsonSerializer.Serialize(done, JsonSerializerOptions.Web)
                    : $"{name}ed {done.Events} events and {done.Snapshots} snapshots; {done.Ids} ids");
                return ExitCode.Done;
            }
            catch (Exception e) when (!run.Stop.IsCancellationRequested
                && e is InvalidOperationException or IOException or UnauthorizedAccessException)
            {
                throw ToolException.Failed(MessageText.Line(e.Message));
            }
        }
    }
}
