using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>The erases in a journal's backups after a position, including those in later histories.</summary>
internal sealed class LaterErases
{
    // Loaded by name, because an application's lease group must check the journal's backups too, but has no
    // journal state machine from which to get an IJournalErases.
    private const string JournalType = "RaftAkka.Persistence.Storage.BackedUpErases, RaftAkka.Journal";

    private readonly IJournalErases? _journal = Type.GetType(JournalType, throwOnError: false) is { } type
        ? (IJournalErases?)Activator.CreateInstance(type)
        : null;

    private readonly IBackupTarget _target;
    private readonly BackupCatalogue _catalogue;
    private readonly List<Part> _parts = [];

    /// <summary>Reads all of the log after a position.</summary>
    /// <exception cref="OperationRefusedException">This program cannot read a journal's commands.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public LaterErases(
        IBackupTarget target, BackupCatalogue catalogue, BackupPosition after, CancellationToken cancellation)
    {
        (_target, _catalogue) = (target, catalogue);
        LogRun? previous = null;
        var histories = catalogue.Histories.SkipWhile(history => history.Id != after.History);
        foreach (var run in histories.SelectMany(history => history.Runs))
        {
            var restored = run.History == after.History ? after.Index!.Value : default;
            if (run.Last.Index < restored) continue;

            var reached = previous?.Last.Index ?? restored;
            var founding = previous?.History.Founding ?? after.History.Founding;
            HasGap |= run.History.Founding == founding && run.After > reached;
            _parts.Add(Read(run, restored, cancellation));
            previous = run;
        }
    }

    /// <summary>The number of ids for which an erase was requested.</summary>
    public int Count => _parts.SelectMany(part => part.Erases.Keys).Distinct().Count();

    /// <summary>Whether a part of the later log is missing or damaged.</summary>
    public bool HasGap { get; private set; }

    /// <summary>
    /// Builds the commands that repeat the erasures. Only a replay shows whether the journal rejected an
    /// erasure, so this method restores a later state into a temporary folder.
    /// </summary>
    /// <param name="scratch">The parent of that folder; null for the system's default.</param>
    /// <param name="cancellation">Ends the replay.</param>
    /// <exception cref="UnusableBackupException">No later state is restorable.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public List<LeaderCommand> Repeat(string? scratch, CancellationToken cancellation)
    {
        List<LeaderCommand> commands = [];
        List<RequestedErase> open = [];
        try
        {
            foreach (var (run, erases, last) in _parts)
            {
                open.AddRange(erases.Values);
                if (open is [] || run.FullBackups is []) continue;

                var goal = new RestoreGoal.Position([run.PositionNear(last)]);
                var later = new TargetRestore(_target, _catalogue, goal, cancellation: cancellation);
                var described = StateReplay.Run(
                    later, _journal!.CreateMachine(), scratch, state => _journal.Describe(open, state),
                    cancellation);
                commands.AddRange(described.Select(
                    data => new LeaderCommand(LeaderCommandKind.RepeatErase, Number: 1) { Data = data }));
                open.Clear();
            }

            return open is []
                ? commands
                : throw new UnusableBackupException("The log with some of them has no full backup.");
        }
        catch (UnusableBackupException e)
        {
            throw new UnusableBackupException(
                "The restore cannot repeat the later erases, because it cannot tell which of them took "
                + $"effect. To continue, choose {RestoreChoices.Undo}, and then erase those ids again from "
                + $"your own records. The cause: {e.Message}");
        }
    }

    private Part Read(LogRun run, LogIndex restored, CancellationToken cancellation)
    {
        var part = new Part(run, [], Last: default);
        foreach (var name in run.Pieces.Where(name => name.HasEntries && name.Last.Index > restored))
        {
            foreach (var entry in EntriesOf(name, cancellation).Where(entry => entry.Index > restored))
            {
                if (entry.Kind != EntryKind.Commands || !CommandBatch.TryDecode(entry.Payload, out var batch))
                    continue;

                var journal = _journal ?? throw NeedsJournal();
                foreach (var command in batch.OneByOne())
                {
                    if (journal.Find(command.Body) is not { } erase) continue;

                    part.Erases[erase.Id] = erase;
                    part = part with { Last = entry.Index };
                }
            }
        }

        return part;
    }

    // Damage is a common reason to restore to an earlier point in time, so a damaged piece of the log after
    // that point must not fail the restore.
    private LogSlice EntriesOf(PieceName name, CancellationToken cancellation)
    {
        try
        {
            return BackupLog.ReadOrSuccessor(_target, name, name.After, cancellation).Entries;
        }
        catch (UnusableBackupException)
        {
            HasGap = true;
            return LogSlice.Empty;
        }
    }

    private OperationRefusedException NeedsJournal() => new(
        $"Group {_catalogue.Group} is a journal, and this program cannot tell whether its writes after that "
        + "moment have erased data. Nothing was changed. Restore it with raftakka-journal, and add --plain "
        + $"for the same directory. Or add --later-erases {RestoreChoices.Undo}, which brings any such data "
        + "back.");

    /// <summary>
    /// An unbroken part of the log, its erases, and the index of the entry with the last erase.
    /// </summary>
    private sealed record Part(LogRun Run, Dictionary<string, RequestedErase> Erases, LogIndex Last);
}
