using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Backups;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.Archiving;

/// <summary>The jobs that fail independently of each other.</summary>
internal enum BackupJob
{
    Listing,
    Log,
    FullBackup,
    Retention,
    Disk,
}

/// <summary>
/// What one server knows of its cluster's backups. Any thread may read it, so that a status never waits for
/// the target. Followers list the target, too, so they notice if only the leader can see it.
/// </summary>
internal sealed class BackupHealth(RaftNodeSettings settings, string location, ITimeProvider clock)
{
    private readonly TimeSpan _started = clock.MonotonicClock;
    private readonly ConcurrentDictionary<BackupJob, string> _failures = new();
    private readonly Lock _changing = new();
    private volatile Knowledge _known = new() { AdvancedAt = clock.MonotonicClock };

    public string Location => location;

    /// <summary>The usual time between two listings.</summary>
    public TimeSpan ListingInterval => 6 * settings.BackupLossMax;

    public TimeSpan Uptime => clock.MonotonicClock - _started;

    /// <summary>The latest point that can be restored; null if nothing is known to be restorable.</summary>
    public Reach? Reach => _known.Reach;

    /// <summary>Whether <c>latest</c> restores all of the log that the target is known to have.</summary>
    public bool IsLatestRestorable =>
        _known is { Reach: { IsLatest: true } reach } known && !Follows(known.Stored, reach.Piece);

    /// <summary>The last entry that the target is known to have, whether it is restorable or not.</summary>
    public LogIndex StoredThrough => _known.Stored?.Last.Index ?? LogIndex.Zero;

    /// <summary>
    /// Why a restore of <c>latest</c> has been refused for some time; null if it is not refused, or if there
    /// was never anything to restore.
    /// </summary>
    public string? RefusalOfLatest => _known.Refusal is { IsLasting: true } refusal ? refusal.Text : null;

    /// <summary>The largest backward clock jump in the target's timestamps; null if there is none.</summary>
    public ClockStep? Step => _known.Step;

    /// <inheritdoc cref="TargetSuccession.IsShutOut"/>
    public bool IsShutOut => _known is { IsShutOut: true, Shipped: null };

    /// <summary>The number of names in the last listing.</summary>
    public int ListedNames => _known.Names;

    public bool IsWriter => _known.Shipped is not null || _failures.ContainsKey(BackupJob.Log);

    /// <summary>
    /// Whether <c>Reach</c> may lack log pieces that the next listing will show. A new writer has not yet
    /// seen its predecessor's last pieces.
    /// </summary>
    public bool MayLackPieces => !_known.HasListedAsWriter && !_failures.ContainsKey(BackupJob.Log);

    /// <summary>
    /// The time since the last restorable write, or the uptime if there is none. It is at least the monotonic
    /// time since <c>Reach</c> last advanced, so that a wrong clock cannot hide stopped backups.
    /// </summary>
    public TimeSpan Age
    {
        get
        {
            var known = _known;
            var still = clock.MonotonicClock - known.AdvancedAt;
            if (known.Reach is not { } reach) return Uptime;

            // After a backward clock jump, the piece's timestamp may be too early by the size of the jump.
            var byCalendar = clock.Now - reach.Piece.Time - (known.Step?.Size ?? TimeSpan.Zero);
            return byCalendar > still ? byCalendar : still;
        }
    }

    /// <summary>
    /// The <see cref="Age"/> for alerts. Backups on the same disk as the data do not count.
    /// </summary>
    public TimeSpan SafeAge => _failures.ContainsKey(BackupJob.Disk) && Uptime > Age ? Uptime : Age;

    /// <summary>The age of the last verified full backup, or else the server's uptime.</summary>
    public TimeSpan FullBackupAge =>
        Reach is { Full.Time: var time } ? TimeSpan.FromTicks(Math.Max(0, (clock.Now - time).Ticks)) : Uptime;

    public IEnumerable<string> Failures => Enum.GetValues<BackupJob>().Select(FailureOf).OfType<string>();

    public IEnumerable<Problem> Problems(bool knowsLeader) =>
        new BackupProblems(this, settings, clock.Now).All(knowsLeader);

    public static string NameOf(BackupJob job) => job switch
    {
        BackupJob.Listing => "listing the backups",
        BackupJob.Log => "the backup of the log",
        BackupJob.FullBackup => "the full backup",
        BackupJob.Disk => "the check of the disk",
        _ => "deleting old backups",
    };

    /// <summary>Why a job's last attempt failed, in sentences; null if it did not.</summary>
    public string? FailureOf(BackupJob job) => _failures.GetValueOrDefault(job);

    public void OnFailed(BackupJob job, string facts) =>
        _failures[job] = $"In {location}, {NameOf(job)} fails, and is retried. {facts.TrimEnd('.')}.";

    public void Forget(BackupJob job) => _failures.TryRemove(job, out _);

    /// <param name="catalogue">The listing.</param>
    /// <param name="founding">This cluster.</param>
    /// <param name="names">The number of names in the listing.</param>
    public void OnListed(BackupCatalogue catalogue, FoundingId founding, int names)
    {
        var (reach, now) = (Reach.Of(catalogue, founding), clock.MonotonicClock);
        var end = catalogue.Head?.Id.Founding == founding ? catalogue.Head.LastPiece : null;
        var problem = reach is null ? catalogue.Ambiguity : catalogue.ProblemOfLatest;
        var step = catalogue.Timeline.LargestStep;
        Change(end, known =>
        {
            // Report a refusal only if it lasts: a listing is not atomic, and a new history needs some time
            // for its first full backup.
            var since = known.Refusal?.Since ?? now;
            var isLasting = now - since >= settings.BackupLossMax;
            var refusal = problem is null ? null : new Refusal(problem, since, isLasting);
            return known with
            {
                Reach = reach,
                Names = names,
                Refusal = refusal,
                Step = step,
                HasListedAsWriter = known.Shipped is not null,
            };
        });
    }

    public void OnJudged(bool isShutOut) =>
        Change(stored: null, known => known with { IsShutOut = isShutOut });

    /// <summary>Records the last restorable piece and its full backup, as reported by the leader.</summary>
    /// <returns>False if they do not belong to the latest history in this server's own listing.</returns>
    public bool TryAdvanceTo(PieceName piece, FullBackupName full)
    {
        if (Reach is not { IsLatest: true } listed || listed.Piece.History != piece.History) return false;

        var newest = full.Time > listed.Full.Time ? full : listed.Full;
        Change(piece, known => known with { Reach = known.Reach!.With(piece) with { Full = newest } });
        return true;
    }

    /// <param name="piece">The piece that this server has just stored.</param>
    /// <param name="after">The entry after which it has stored the log without a gap.</param>
    public void OnShipped(PieceName piece, LogIndex after) =>
        Change(piece, known => known with { Shipped = (piece, after) });

    public void OnShippingEnded() =>
        Change(stored: null, known => known with { Shipped = null, HasListedAsWriter = false });

    // The listing may predate the pieces that this server has uploaded. They extend the restorable range only
    // if they follow it without a gap.
    private void Change(PieceName? stored, Func<Knowledge, Knowledge> change)
    {
        lock (_changing)
        {
            var next = change(_known);
            if (next is { Shipped: var (piece, after), Reach: { } reach } && after <= reach.Piece.Last.Index)
                next = next with { Reach = reach.With(piece) };
            if (next.Reach?.Piece != _known.Reach?.Piece)
                next = next with { AdvancedAt = clock.MonotonicClock };
            _known = Follows(stored, next.Stored) ? next with { Stored = stored } : next;
        }
    }

    private static bool Follows(PieceName? piece, PieceName? other)
    {
        if (piece is null || other is null) return piece is not null;
        if (piece.History == other.History) return piece.Last.Index > other.Last.Index;

        // After a forced recovery, the new history may have the shorter log, and a listing may still end with
        // the old one. In a target that was emptied, the new history has a lower number, but no lower term.
        return piece.History.Number > other.History.Number
            || (piece.History.Term >= other.History.Term && piece.Last.Index >= other.Last.Index);
    }

    private sealed record Refusal(string Text, TimeSpan Since, bool IsLasting);

    private sealed record Knowledge
    {
        public Reach? Reach { get; init; }

        public TimeSpan AdvancedAt { get; init; }

        public (PieceName Piece, LogIndex After)? Shipped { get; init; }

        public bool HasListedAsWriter { get; init; }

        public PieceName? Stored { get; init; }

        public Refusal? Refusal { get; init; }

        public ClockStep? Step { get; init; }

        public bool IsShutOut { get; init; }

        public int Names { get; init; }
    }
}
