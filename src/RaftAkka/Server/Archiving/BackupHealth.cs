using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Server.Archiving;

/// <summary>The jobs that fail independently of each other.</summary>
internal enum BackupJob
{
    Listing,
    Log,
    FullBackup,
    Retention,
}

/// <summary>
/// What one server knows of its cluster's backups. Any thread may read it, so that a status never waits for
/// the target. Followers list the target, too, and so notice one that only the leader sees.
/// </summary>
internal sealed class BackupHealth(RaftNodeSettings settings, string location, ITimeProvider clock)
{
    private readonly DateTimeOffset _started = clock.Now;
    private readonly ConcurrentDictionary<BackupJob, string> _failures = new();
    private readonly Lock _storing = new();
    private LogIndex _storedThrough;
    private volatile PieceName? _listed;
    private volatile PieceName? _shipped;
    private volatile FullBackupName? _full;
    private volatile int _names;

    /// <summary>The usual time between two listings.</summary>
    public TimeSpan ListingInterval => 6 * settings.BackupLossMax;

    /// <summary>The piece with the last restorable moment; null if none is known.</summary>
    public PieceName? LastPiece =>
        (_listed, _shipped) is ({ } listed, { } shipped) && listed.History == shipped.History
            ? shipped
            : _listed;

    /// <summary>The last moment to which the cluster can be restored; null if none is known.</summary>
    public DateTimeOffset? LastRestorable => LastPiece?.Time;

    /// <summary>Whether a restore reaches the end of the log that the target has.</summary>
    public bool IsLatestRestorable => LastPiece?.Last.Index >= StoredThrough;

    /// <summary>The last entry that the target is known to have, whether it is restorable or not.</summary>
    public LogIndex StoredThrough
    {
        get
        {
            lock (_storing) return _storedThrough;
        }
    }

    public FullBackupName? LastFull => _full;

    /// <summary>The number of names in the last listing.</summary>
    public int ListedNames => _names;

    /// <summary>The age of that moment; without one, the time since the server's start.</summary>
    public TimeSpan Age => TimeSpan.FromTicks(Math.Max(0, (clock.Now - (LastRestorable ?? _started)).Ticks));

    public IEnumerable<string> Failures => Enum.GetValues<BackupJob>().Select(FailureOf).OfType<string>();

    /// <summary>Says that the last restorable moment is too old; null if it is not.</summary>
    public string? Lag
    {
        get
        {
            // A server that does not write learns of new pieces only with its next listing.
            var isWriter = _shipped is not null || _failures.ContainsKey(BackupJob.Log);
            var limit = (3 * settings.BackupLossMax) + (isWriter ? TimeSpan.Zero : ListingInterval);
            if (Age <= limit || clock.Now - _started <= limit) return null;

            var facts = LastRestorable is { } last
                ? $"The last restorable moment that this server finds in {location} is "
                    + $"{BackupCatalogue.Text(last)}, {(long)Age.TotalSeconds} s ago. The loss of all "
                    + "volumes would cost the writes since then."
                : $"This server finds no restorable backup of its cluster in {location}.";
            return isWriter || !_failures.IsEmpty
                ? facts
                : $"{facts} If the leader reports no problem, check that it runs 0.4.0 or later with "
                    + "the same raft.backup.target, and that all servers share a folder.";
        }
    }

    /// <summary>Says that full backups have stopped, as they do if an upload hangs; null if not.</summary>
    public string? Overdue =>
        _full is { } full && clock.Now - full.Time > 2 * (settings.BackupInterval + ListingInterval)
            ? $"The last full backup in {location} is from {BackupCatalogue.Text(full.Time)}, more than "
                + "twice raft.backup.interval ago. Until the next, restores are slower and nothing expires."
            : null;

    public static string NameOf(BackupJob job) => job switch
    {
        BackupJob.Listing => "listing the backups",
        BackupJob.Log => "the backup of the log",
        BackupJob.FullBackup => "the full backup",
        _ => "deleting old backups",
    };

    /// <summary>Why a job's last attempt failed, in sentences; null if it did not.</summary>
    public string? FailureOf(BackupJob job) => _failures.GetValueOrDefault(job);

    public void OnFailed(BackupJob job, string facts) =>
        _failures[job] = $"In {location}, {NameOf(job)} fails, and is retried. {facts.TrimEnd('.')}.";

    /// <summary>Call with a piece of this cluster's latest history.</summary>
    public void OnStored(PieceName piece)
    {
        lock (_storing) _storedThrough = LogIndex.Max(_storedThrough, piece.Last.Index);
    }

    public void Forget(BackupJob job) => _failures.TryRemove(job, out _);

    /// <param name="run">This cluster's last log that has a full backup; null if there is none.</param>
    /// <param name="names">The number of names in the listing.</param>
    public void OnListed(LogRun? run, int names) =>
        (_listed, _full, _names) = (run?.Pieces[^1], run?.FullBackups.MaxBy(full => full.Time), names);

    /// <summary>Takes the last restorable piece and its full backup from the leader.</summary>
    /// <returns>Whether they are of the history that this server has listed.</returns>
    public bool TryAdvanceTo(PieceName piece, FullBackupName full)
    {
        if (_listed is not { } listed || listed.History != piece.History) return false;

        if (piece.Last.Index >= listed.Last.Index) _listed = piece;
        if (full.Time > _full?.Time) _full = full;
        OnStored(piece);
        return true;
    }

    /// <param name="piece">The piece that this server has just stored; null if it no longer writes.</param>
    public void OnShipped(PieceName? piece)
    {
        if (piece is null && _shipped is { } last && _listed?.History == last.History) _listed = last;
        _shipped = piece;
        if (piece is not null) OnStored(piece);
    }
}
