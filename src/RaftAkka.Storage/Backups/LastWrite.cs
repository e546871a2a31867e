using RaftAkka.Protocol;
using RaftAkka.Targets;

namespace RaftAkka.Backups;

/// <summary>
/// Finds the time with which a leader compares the next write when it continues a history. The last piece of
/// an idle log has no write. Its name is no substitute: an entry that has waited for its commit is older than
/// that name, even if all clocks are right.
/// </summary>
/// <remarks>
/// So if a leader ends before it stores a write that it has dated back, the step shows only against an
/// earlier write of the history.
/// </remarks>
internal static class LastWrite
{
    // Each election in an idle log adds a piece without a write, and a server that stops has little time.
    private const int ReadsMax = 16;

    /// <summary>The times of the last piece with writes, in order; empty if the history has none.</summary>
    /// <param name="target">The target.</param>
    /// <param name="history">The history.</param>
    /// <param name="last">Its last piece.</param>
    /// <param name="cancellation">Ends the target's calls.</param>
    /// <exception cref="BackupTargetException">A piece has been deleted since it was listed.</exception>
    public static IReadOnlyList<(EntryId Entry, DateTimeOffset Time)> TimesOf(
        IBackupTarget target, BackupHistory history, LogPiece last, CancellationToken cancellation)
    {
        // A write from before the last step would show that step again.
        var step = history.Steps.LastOrDefault(one => one.Last.Index < last.End.Id.Index);
        var after = step?.Last.Index ?? LogIndex.Zero;
        var names = history.Runs.SelectMany(run => run.Pieces)
            .Where(name => name.HasEntries && name.Last.Index > after);
        foreach (var (reads, name) in names.Reverse().Index())
        {
            if (reads == ReadsMax) return [(name.Last, name.Time)];
            try
            {
                var piece = name == last.Name ? last : BackupLog.ReadPiece(target, name, cancellation);
                var times = piece.Entries.Where(entry => entry.Index > after && entry.Time is not null)
                    .Select(write => (write.Id, write.Time!.Value)).ToList();
                if (times.Count > 0) return times;
            }
            catch (Exception e)
                when (e is UnusableBackupException or BackupTargetException { IsNotFound: false })
            {
                // An old piece must not keep new writes out of the backups. At worst, its name makes a step
                // of a slow commit, and a restore then offers two positions.
                return [(name.Last, name.Time)];
            }
        }

        return step is null ? [] : [(last.End.Id, step.Time)];
    }
}
