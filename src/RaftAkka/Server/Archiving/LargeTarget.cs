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

    private readonly string _note = $"{BackupName.FolderOf(context.Settings.Group)}latest";
    private int _names;
    private TimeSpan _listedAt;
    private HistoryId? _noted;

    public void OnListed(int names, TimeSpan now) => (_names, _listedAt) = (names, now);

    /// <summary>Whether the last listing was so long that the next has to wait.</summary>
    public bool DefersListing(TimeSpan now) =>
        now < _listedAt + (_names / NamesPerInterval * context.Health.ListingInterval);

    /// <summary>Call when this server has stored a piece.</summary>
    public void WriteNote()
    {
        // Earlier than the followers need it, because their listings are of other times.
        if (_names >= NamesPerInterval / 2 && context.Health is { LastPiece: { } piece, LastFull: { } full })
            context.Target.Put(_note, Encoding.UTF8.GetBytes($"{piece} {full}"), context.Stopping);
    }

    /// <returns>False if the note names a new history, about which only a listing tells.</returns>
    public bool TryFollowNote()
    {
        if (!context.Target.Has(_note, context.Stopping)) return true;

        var text = Encoding.UTF8.GetString(context.Target.Get(_note, context.Stopping));
        if (text.Split(' ').Select(BackupName.Parse).ToArray() is not [PieceName piece, FullBackupName full])
            return true;

        var isKnown = context.Health.TryAdvanceTo(piece, full) || piece.History == _noted;
        _noted = piece.History;
        return isKnown;
    }
}
