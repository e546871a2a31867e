using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>
/// Clocks that differ by less than <see cref="ClockStep.Tolerance"/> make no step, so a full backup may have
/// writes that are dated a little after its own name. A time before them needs an earlier full backup.
/// </summary>
internal sealed class LaterWrites(IBackupTarget target, DateTimeOffset moment, CancellationToken cancellation)
{
    /// <summary>Names the piece that <see cref="Exclude"/> could not check; null if there is none.</summary>
    public string? Warning { get; private set; }

    /// <summary>The plans whose full backup is not known to have a write after the moment.</summary>
    /// <param name="plans">The plans for the moment, newest first. The oldest always stays.</param>
    public IReadOnlyList<RestorePlan> Exclude(IReadOnlyList<RestorePlan> plans)
    {
        var (newest, oldest) = (plans[0].Full, plans[^1]);
        if (plans.Count == 1 || plans.All(plan => IsWellBefore(plan.Full))) return plans;

        LogIndex[] starts = [oldest.Full.Last.Index, oldest.Cut!.After];
        return FirstBetween(starts.Max(), newest.Last.Index, oldest.Pieces) is { } first
            ? [.. plans.Where(plan => plan.Full.Last.Index < first)]
            : plans;
    }

    private bool IsWellBefore(BackupName name) => ClockStep.GoesBack(moment, name.Time);

    private LogIndex? FirstBetween(LogIndex after, LogIndex last, IEnumerable<PieceName> pieces)
    {
        LogIndex? first = null;
        var between = pieces.Where(name => name.HasEntries && name.Last.Index > after && name.After < last);
        foreach (var name in between.Reverse())
        {
            if (TryRead(name) is not { } piece) break;

            var later = piece.Entries
                .FirstOrDefault(entry => entry.Index > after && entry.Index <= last && entry.Time > moment);
            first = later?.Index ?? first;
            if (IsWellBefore(name)) break;
        }

        return first;
    }

    // With right clocks the full backup is exact, so an unusable piece before it is no reason to refuse.
    private LogPiece? TryRead(PieceName name)
    {
        try
        {
            return BackupLog.ReadOrSuccessor(target, name, name.After, cancellation);
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException)
        {
            Warning = $"The times in {name} were not checked. If the servers' clocks have differed, the "
                + $"restore may include writes dated up to {ClockStep.Tolerance.TotalSeconds} s later. "
                + e.Message;
            return null;
        }
    }
}
