using System.Text;
using RaftAkka.Backups;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>
/// Limits a server's listings to about a thousand names a minute, however many objects the target has.
/// Between two listings of a large target, the followers learn the last piece and full backup from the
/// leader's note, <c>GROUP/latest</c>. It is the only object that changes, and no restore reads it.
/// </summary>
internal sealed class LargeTarget(ArchivingContext context)
{
    private const int NamesPerInterval = 1000;

    private TimeSpan _deferredUntil;
    private HistoryId? _noted;
    private bool _wasRecent;

    private bool IsRecent => context.Health.Age <= 3 * context.Settings.BackupLossMax;

    /// <summary>Call when this server has stored a piece.</summary>
    public static void WriteNote(ArchivingContext context)
    {
        // Earlier than the followers need it, because their listings are of other times.
        if (context.Health is not { ListedNames: >= NamesPerInterval / 2, Reach: var (piece, full, _) })
            return;

        try
        {
            context.Target.Put(NoteOf(context), Encoding.UTF8.GetBytes($"{piece} {full}"), context.Stopping);
        }
        catch (BackupTargetException)
        {
            // The followers find an old note, and list the target instead.
        }
    }

    public void OnListed(TimeSpan now)
    {
        var intervals = context.Health.ListedNames / NamesPerInterval;
        (_deferredUntil, _wasRecent) = (now + (intervals * context.Health.ListingInterval), IsRecent);
    }

    /// <summary>Whether the last listing was so long that the next has to wait.</summary>
    public bool DefersListing(TimeSpan now) => now < _deferredUntil;

    public void EndDeferral() => _deferredUntil = TimeSpan.MinValue;

    /// <returns>False if only a listing can tell: the note names a new history, or has become old.</returns>
    public bool TryFollowNote()
    {
        if (ReadNote() is not { } note) return false;
        if (note is [PieceName piece, FullBackupName full])
        {
            var isKnown = context.Health.TryAdvanceTo(piece, full) || piece.History == _noted;
            _noted = piece.History;
            if (!isKnown) return false;
        }

        if (_wasRecent && !IsRecent) return false;

        _wasRecent = IsRecent;
        return true;
    }

    private static string NoteOf(ArchivingContext context) =>
        $"{BackupName.FolderOf(context.Settings.Group)}latest";

    /// <returns>Null if the note is unreadable.</returns>
    private BackupName?[]? ReadNote()
    {
        try
        {
            var text = Encoding.UTF8.GetString(context.Target.Get(NoteOf(context), context.Stopping));
            return [.. text.Split(' ').Select(BackupName.Parse)];
        }
        catch (BackupTargetException failure)
        {
            return failure.IsNotFound ? [] : null;
        }
    }
}
