using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>Reads the entries after a plan's full backup, once. One piece is in memory at a time.</summary>
internal sealed class PlanReader(IBackupTarget target, RestorePlan plan)
{
    private readonly StepFinder _finder = new(plan.Full.Group, plan.Full.History);
    private readonly List<ClockStep> _steps = [];
    private LogPosition _read = new(plan.Full.Last, Checksum: 0);
    private bool _hasEnded;

    /// <summary>The last entry that it has returned, or else that of the full backup.</summary>
    public LogIndex Reached { get; private set; } = plan.Full.Last.Index;

    /// <summary>The time of the last write that it has returned; null if there was none.</summary>
    public DateTimeOffset? LastWrite { get; private set; }

    /// <summary>The steps among the entries. Release 0.4.0 has left no trace of some in the names.</summary>
    public IReadOnlyList<ClockStep> Steps => _steps;

    // Whether the names prove that all further writes were acknowledged after the plan's time.
    private bool IsComplete => plan.Moment <= plan.Cut?.CompleteAt(_read.Id.Index);

    // If a write with a later time comes before the names expect it, a step may follow, so it reads on.
    private bool IsDone =>
        _read.Id.Index >= plan.End || (_hasEnded && (IsComplete || _read.Id.Index >= plan.Cut?.Last));

    /// <exception cref="UnusableBackupException">A piece is damaged, missing, or of another log.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public IEnumerable<LogEntry> Read(CancellationToken cancellation)
    {
        foreach (var name in plan.Pieces)
        {
            while (_read.Id.Index < name.Last.Index)
            {
                if (IsDone || Next(name, cancellation) is not var (piece, entries)) yield break;

                foreach (var entry in entries)
                    if (Takes(entry)) yield return entry;

                _finder.OnPiece(piece.Name);
                _read = piece.End;
            }
        }
    }

    private bool Takes(LogEntry entry)
    {
        if (_finder.OnEntry(entry) is { } step) _steps.Add(step);
        _hasEnded |= entry.Index > plan.End || (plan.Cut is not null && entry.Time > plan.Moment);
        if (_hasEnded) return false;

        Reached = entry.Index;
        LastWrite = entry.Time ?? LastWrite;
        return true;
    }

    /// <returns>Null if the piece is unusable, and the restore needs none of its entries.</returns>
    private (LogPiece, LogSlice)? Next(PieceName name, CancellationToken cancellation)
    {
        try
        {
            var piece = BackupLog.ReadOrSuccessor(target, name, _read.Id.Index, cancellation);
            return (piece, BackupLog.EntriesAfter(_read, piece));
        }
        catch (UnusableBackupException) when (_hasEnded || IsComplete)
        {
            return null;
        }
        catch (BackupTargetException) when (_hasEnded)
        {
            return null;
        }
    }
}
