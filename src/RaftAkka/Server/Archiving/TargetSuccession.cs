using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Archiving;

/// <summary>How a target ends.</summary>
/// <param name="Head">Its latest history; null if it is empty.</param>
/// <param name="Piece">The piece after which this cluster may continue if its log has that end.</param>
internal sealed record TargetEnd(BackupHistory? Head, LogPiece? Piece);

/// <summary>
/// Decides whether a leader may write to a target. It keeps out other clusters, and copies and rehearsals of
/// the cluster whose backups are there. A successor descends from that cluster, has a member at one of its
/// addresses, and finds that it has stopped writing.
/// </summary>
internal sealed class TargetSuccession(ArchivingContext context)
{
    // Deposed leaders may each finish one upload. Only another cluster keeps writing.
    private const int LateUploadsMax = 2;
    private const string OwnTarget =
        "Nothing was written there. Give this cluster a raft.backup.target of its own";

    private (HistoryId History, DateTimeOffset LastWritten, TimeSpan Since)? _watched;
    private int _changes;

    // Final, or a forgotten rehearsal would take over the target on the day that the original is lost.
    private HistoryId? _rival;

    /// <exception cref="UnusableBackupException">The target is another cluster's.</exception>
    public TargetEnd Read(CommitState state)
    {
        RefuseUnfit(state);
        var catalogue = BackupCatalogue.Read(context.Target, context.Settings.Group, context.Stopping);
        if (catalogue.Head is not { } head) return new TargetEnd(null, null);

        var other = catalogue.Histories.FirstOrDefault(one => !one.Id.Founding.IsRelatedTo(state.Founding));
        if (other is not null)
            throw new UnusableBackupException(
                $"Its history {catalogue.Group}/{other.Id} is another cluster's: this one has the "
                + $"founding id {state.Founding}, and was not restored from there under the same name. "
                + $"{OwnTarget}.");

        var piece = LastSoundPiece(head);

        // An embedded server has no address, and may become the first server of a cluster.
        if (piece is { Addresses: not [Addresses.Placeholder] }
            && !piece.Addresses.Intersect(state.Addresses).Any())
            throw new UnusableBackupException(
                $"It has the backups of the servers at {string.Join(", ", piece.Addresses)}. This cluster "
                + $"has none of these addresses, so it may be a rehearsal or a copy. {OwnTarget}.");

        var isWhole = piece is not null && piece.Name == head.LastPiece && catalogue.Ambiguity is null
            && head.Objects.All(name => name.Last.Index <= piece.Name.Last.Index);
        return new TargetEnd(head, isWhole && head.Id.Founding == state.Founding ? piece : null);
    }

    /// <summary>
    /// Call with each listing until it returns true: whether a history is no longer written.
    /// </summary>
    public bool HasEnded(BackupHistory head, TimeSpan now)
    {
        if (_watched is var (history, lastWritten, since))
        {
            if (history == head.Id && lastWritten == head.LastWritten)
                return now - since >= 2.5 * context.PieceInterval;
            if (++_changes > LateUploadsMax) _rival = head.Id;
        }

        _watched = (head.Id, head.LastWritten, now);
        return false;
    }

    /// <summary>Call when the server has chosen its history, or no longer leads.</summary>
    public void EndWatch() => (_watched, _changes) = (null, 0);

    private void RefuseUnfit(CommitState state)
    {
        if (_rival is { } rival)
            throw new UnusableBackupException(
                $"Another cluster kept writing its history {context.Settings.Group}/{rival} while this one "
                + $"ran. {OwnTarget}. If this cluster replaces the other, stop that, and restart this "
                + "server.");
        if (state.IsDisplaced)
            throw new UnusableBackupException(
                "This server is at another address than in its log, so it may be a copy. If it has moved, "
                + "run 'raftakka member update ID HOST:PORT'.");
        if (state.Founding == FoundingId.None)
            throw new UnusableBackupException(
                "The cluster has no founding id yet. It gets one when all members run 0.3.0 or later.");
    }

    private LogPiece? LastSoundPiece(BackupHistory head)
    {
        foreach (var name in head.Runs.SelectMany(run => run.Pieces).Reverse())
        {
            try
            {
                return BackupLog.ReadPiece(context.Target, name, context.Stopping);
            }
            catch (UnusableBackupException)
            {
                // An earlier piece tells the addresses, and a new history replaces this one.
            }
        }

        return null;
    }
}
