using RaftAkka.Backups;
using RaftAkka.Protocol.Membership;
using RaftAkka.Targets;

namespace RaftAkka.Server.Archiving;

/// <summary>The end of the log that a backup target holds.</summary>
/// <param name="Head">Its latest history; null if it is empty.</param>
/// <param name="Piece">That history's last intact piece, if a cluster with this founding id wrote it.</param>
/// <param name="IsWhole">Whether a log that contains the piece's last entry may continue the history.</param>
internal sealed record TargetEnd(BackupHistory? Head, LogPiece? Piece, bool IsWhole);

/// <summary>
/// Decides whether a leader may write to a target. It keeps out unrelated clusters, and clones and restore
/// rehearsals of the cluster that owns the backups. To take over a target, a cluster must descend from the
/// owner, have a member at one of the owner's addresses, and see that the owner has stopped writing.
/// </summary>
internal sealed class TargetSuccession(ArchivingContext context)
{
    // Deposed leaders may each finish one late upload. More uploads than this must come from another cluster.
    private const int LateUploadsMax = 2;
    private const string OwnTarget =
        "Nothing was written there. Give this cluster a raft.backup.target of its own";

    private (HashSet<PieceName> Pieces, TimeSpan Since)? _watched;
    private int _changes;

    // Whether this log lacks the target's last entry. Reset when the watch of the target ends. A deposed
    // leader also lacks entries, but its next round ends the watch.
    private bool _isForked;

    // A history that another cluster kept writing during the watch. Kept until a restart, or a forgotten
    // restore rehearsal would take over the target when the original cluster is lost.
    private HistoryId? _rival;

    /// <exception cref="UnusableBackupException">The target is another cluster's.</exception>
    public TargetEnd Read(CommitState state)
    {
        RefuseUnfit(state);
        var catalogue = BackupCatalogue.Read(context.Target, context.Settings.Group, context.Stopping);
        if (catalogue.Head is not { } head) return new TargetEnd(null, null, IsWhole: false);

        if (UnrelatedHistory(catalogue, state) is { } other)
            throw new UnusableBackupException(
                $"Its history {catalogue.Group}/{other.Id} is another cluster's: this one has the "
                + $"founding id {state.Founding}, and was not restored from there under the same name. "
                + $"{OwnTarget}.");

        if (head.Id.Founding != state.Founding
            && (catalogue.Histories.Any(one => one.Id.Founding == state.Founding)
                || context.Target.Has(catalogue.SucceededNote(state.Founding), context.Stopping)))
            throw new UnusableBackupException(
                $"A restored cluster has succeeded this one there, as {catalogue.Group}/{head.Id}. "
                + $"So this cluster may have outdated data. {OwnTarget}, or move the other's histories out.");

        // If the last piece stays unreadable during the watch, a leader begins a new history. Other servers
        // cannot, so they report the failure.
        var end = EndOf(head);
        if (end?.ReadFailure is { } failure && state.Leads is null) throw failure;

        var piece = end?.Piece;
        if (piece?.AdmitsSuccessorAt(state.Addresses) == false)
            throw new UnusableBackupException(
                $"It has the backups of the servers at {string.Join(", ", piece.Addresses)}. This cluster "
                + $"has none of these addresses, so it may be a rehearsal or a clone. {OwnTarget}.");

        var isWhole = piece is not null && piece.Name == head.LastPiece && catalogue.Ambiguity is null
            && head.Contradiction is null && end?.ReadFailure is null
            && head.Objects.All(name => name.Last.Index <= piece.Name.Last.Index);
        var own = head.Id.Founding == state.Founding ? piece : null;
        if (own is not null && own.Tokens.IsLaterThan(state.Tokens))
            throw new UnusableBackupException(
                $"Its history {catalogue.Group}/{head.Id} comes from a forced recovery that this cluster's "
                + $"log lacks. So this cluster may have outdated data. {OwnTarget}.");
        return new TargetEnd(head, own, isWhole);
    }

    /// <summary>
    /// Whether the cluster is a restore rehearsal or is unrelated, so it must not write to the target.
    /// </summary>
    public bool IsShutOut(BackupCatalogue catalogue, CommitState state) =>
        state.Founding != FoundingId.None && catalogue.Head is { } head && head.Id.Founding != state.Founding
        && (UnrelatedHistory(catalogue, state) is not null
            || EndOf(head)?.Piece.AdmitsSuccessorAt(state.Addresses) == false);

    /// <summary>
    /// Writes a note to the target for each cluster that the latest cluster has replaced. Otherwise, once a
    /// replaced cluster's histories have expired, servers started from its old volumes would look like a
    /// successor.
    /// </summary>
    public static void NoteSucceeded(ArchivingContext context, BackupCatalogue catalogue)
    {
        var notes = catalogue.Histories.Select(history => history.Id.Founding).Distinct()
            .Where(founding => founding != catalogue.Head!.Id.Founding)
            .Select(catalogue.SucceededNote);
        foreach (var note in notes.Where(note => !context.Target.Has(note, context.Stopping)))
            context.Target.Put(note, [], context.Stopping);
    }

    /// <summary>Call when the log is known to lack the last entry of the target's last piece.</summary>
    public void OnForked() => _isForked = true;

    /// <summary>
    /// Call before beginning a new history, once the last one has ended. Refuses a log that has lost
    /// committed entries, unless a recovery explains the loss. After a compaction, no server can compare its
    /// log with the target, and a fork looks like entries that the target has missed. So the first server
    /// that finds the fork writes a note to the target, which applies until the original cluster continues
    /// the history.
    /// </summary>
    /// <exception cref="UnusableBackupException">The log does not continue the piece.</exception>
    public void RefuseFork(CommitState state, LogPiece last)
    {
        if (state.Tokens.IsLaterThan(last.Tokens)) return;

        var name = last.Name;
        var note = $"{name.Group}/{name.History}/forked-at-{name.Last.Index.Value}";
        var isNoted = context.Target.Has(note, context.Stopping);
        if (!isNoted && !_isForked) return;
        if (!isNoted) context.Target.Put(note, [], context.Stopping);

        var facts = $"Its history {name.Group}/{name.History} ends with entry {name.Last} at "
            + BackupCatalogue.Text(name.Time);
        throw new UnusableBackupException(_isForked
            ? $"{facts}, which this cluster's log lacks. So it may run on old volumes, or on clones, and "
                + "gets no backups there. To keep its state, give it a raft.backup.target of its own. To "
                + "replace its state by that of the backups, stop all servers, and restore."
            : $"{facts}, which this server has compacted. A cluster with this founding id has lacked that "
                + "entry, so this one may run on old volumes. If so, give it a raft.backup.target of its "
                + $"own. If this is the original, stop the clone, and delete the object {note}.");
    }

    /// <summary>
    /// Whether no new piece has arrived for a while. Call with each listing until it returns true.
    /// </summary>
    public bool HasEnded(BackupHistory head, TimeSpan now, TimeSpan silence)
    {
        // Compare the pieces' names instead of their times, because a clock may have been wrong.
        HashSet<PieceName> pieces = [.. head.Objects.OfType<PieceName>()];
        if (context.Silent is { } silent && pieces.IsSubsetOf(silent.Objects.OfType<PieceName>()))
            return true;

        if (_watched is var (known, since))
        {
            if (pieces.IsSubsetOf(known)) return now - since >= silence;
            if (++_changes > LateUploadsMax) _rival = head.Id;
        }

        _watched = (pieces, now);
        return false;
    }

    /// <summary>Whether a piece has come since the last call of <see cref="HasEnded"/>.</summary>
    public bool HasNewPiece(BackupHistory head) =>
        _watched is var (known, _) && !known.IsSupersetOf(head.Objects.OfType<PieceName>());

    /// <summary>Call when the server has chosen its history, or no longer leads.</summary>
    public void EndWatch() => (_watched, _changes, _isForked) = (null, 0, false);

    private static BackupHistory? UnrelatedHistory(BackupCatalogue catalogue, CommitState state) =>
        catalogue.Histories.FirstOrDefault(one => !one.Id.Founding.IsRelatedTo(state.Founding));

    private void RefuseUnfit(CommitState state)
    {
        if (_rival is { } rival)
            throw new UnusableBackupException(
                $"Another cluster kept writing its history {context.Settings.Group}/{rival} while this one "
                + $"ran. {OwnTarget}. If this cluster replaces the other, stop that, and restart this "
                + "server.");
        if (state.IsDisplaced)
            throw new UnusableBackupException(
                "This server is at another address than in its log, so it may be a clone. If it has moved, "
                + "run 'raftakka member update ID HOST:PORT'.");
        if (state.Founding == FoundingId.None)
            throw new UnusableBackupException(
                "The cluster has no founding id yet. It gets one when all members answer the leader.");
    }

    private HistoryEnd? EndOf(BackupHistory head)
    {
        try
        {
            return HistoryEnd.Read(context.Target, head, context.Stopping);
        }
        catch (BackupTargetException failure) when (!failure.IsNotFound)
        {
            throw new BackupTargetException(
                $"{failure.Message} Only the last pieces of the log tell whose backups these are. If they "
                + "stay unreadable, give this cluster a new raft.backup.target.");
        }
    }
}
