using RaftAkka.Backups;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>Says what is wrong with a cluster's backups, for the status and the health checks.</summary>
internal sealed class BackupProblems(BackupHealth health, RaftNodeSettings settings, DateTimeOffset now)
{
    // Phrases that identify backup problems. A status contains only the problems' text, and all releases use
    // these phrases.
    private static readonly string[] Phrases =
    [
        " fails, and is retried. ", "A restore of latest from ", "The last restorable moment that ",
        "This server finds no restorable backup ", "The last verified full backup in ", "The last backup in ",
        " A restore to a position, or of latest, ",
    ];

    private readonly Reach? _reach = health.Reach;

    /// <summary>Says that the last restorable write is too old; null if it is not.</summary>
    private string? Lag
    {
        get
        {
            var unseen = health.MayLackPieces ? health.ListingInterval : TimeSpan.Zero;
            var limit = (3 * settings.BackupLossMax) + unseen;
            if (health.Age <= limit || health.Uptime <= limit) return null;

            var facts = _reach is { Piece.Time: var last }
                ? $"The last restorable moment that this server finds in {health.Location} is "
                    + $"{BackupCatalogue.Text(last)}, {(long)health.Age.TotalSeconds} s ago. The loss of all "
                    + "volumes would cost the writes since then."
                : $"This server finds no restorable backup of its cluster in {health.Location}.";
            return health.IsWriter || health.Failures.Any() || health.RefusalOfLatest is not null
                ? facts
                : $"{facts} If the leader reports no problem, check that it has "
                    + "the same raft.backup.target, and that all servers share a folder.";
        }
    }

    /// <summary>Says that full backups have stopped, as they do if an upload hangs; null if not.</summary>
    private string? Overdue =>
        _reach is not null && health.FullBackupAge > 2 * (settings.BackupInterval + health.ListingInterval)
            ? $"The last verified full backup in {health.Location} is from "
                + $"{BackupCatalogue.Text(_reach.Full.Time)}, more than twice raft.backup.interval ago. "
                + "Until the next, restores are slower and nothing expires."
            : null;

    private string? FuturePiece => _reach?.Piece.Time - now is { } lead && lead > BackupLog.ClockErrorMax
        ? $"The last backup in {health.Location} has a time {(long)lead.TotalSeconds} s after this server's "
            + "clock. Its leader's clock was wrong, or this one is. Synchronize the clocks."
        : null;

    /// <summary>Whether a problem in a server's status is one of <see cref="All"/>.</summary>
    public static bool Includes(string problem) =>
        Phrases.Any(phrase => problem.Contains(phrase, StringComparison.Ordinal));

    /// <param name="knowsLeader">
    /// Whether there is a leader. If not, late backups are not reported: there are no writes to lose, and the
    /// cluster has a more urgent problem.
    /// </param>
    public IEnumerable<Problem> All(bool knowsLeader)
    {
        var code = ProblemCode.Backup;
        foreach (var failure in health.Failures) yield return code.Degraded(failure);
        if (health.RefusalOfLatest is { } refusal)
            yield return code.Degraded($"A restore of latest from {health.Location} is refused. {refusal}");
        if (knowsLeader && (Lag ?? Overdue) is { } late) yield return code.Degraded(late);
        if (FuturePiece is { } future) yield return code.Degraded(future);

        // Only a notice: a clock jump stays visible until its backups expire, and it may itself be the
        // clock's correction, which needs no operator.
        if (health.Step is { } step)
            yield return code.Notice($"{step.Facts} A restore to a position, or of latest, needs no clock.");
    }
}
