using System.CommandLine;
using RaftAkka.Operations;
using RaftAkka.Tool.Cli;

namespace RaftAkka.Tool.Verbs;

/// <summary>The options of <c>restore</c> for a journal.</summary>
internal sealed class RestoreOptions
{
    public Option<bool> Paused { get; } = new("--paused")
    {
        Description = "Start the journal with its messages, reminders and projections paused, until you run "
            + "'raftakka-journal messages resume'. With a new name in --cluster, it always starts paused.",
    };

    public Option<string> LaterErases { get; } = new Option<string>("--later-erases")
    {
        Description = "What to do if a journal's backups have erases after the moment in --to. With "
            + "'repeat', the journal erases those ids again before it serves. With 'undo', their data comes "
            + "back. Default: refuse such a restore.",
    }.AcceptOnlyFromAmong(RestoreChoices.Repeat, RestoreChoices.Undo);

    public RestoreChoices OfTarget(ParseResult line) =>
        RestoreChoices.Of(line.GetValue(Paused), line.GetValue(LaterErases));

    public RestoreChoices OfFile(ParseResult line) => OfTarget(line) is { RepeatsErases: not true } choices
        ? choices
        : throw ToolException.Usage(
            "A backup file does not know the erases that came after it, so it cannot repeat them. Nothing "
            + "was changed. Restore from the backup target, or erase those ids again after the restore.");
}
