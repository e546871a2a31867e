using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka;

/// <summary>Accesses a backup target for a server that has no cluster yet. Each call blocks.</summary>
/// <param name="settings">The server's settings.</param>
/// <param name="target">The target.</param>
/// <param name="hasLog">Whether a data directory of this node has entries.</param>
internal sealed class StartBackups(RaftNodeSettings settings, IBackupTarget target, Func<string, bool> hasLog)
{
    /// <inheritdoc cref="TargetRestore.Progress"/>
    public RestoreProgress? Progress { get; init; }

    /// <inheritdoc cref="TargetRestore.Scratch"/>
    public string? Scratch { get; init; }

    /// <exception cref="BackupTargetException">The target failed.</exception>
    public TargetListing List()
    {
        // Read the target before the directories: a group has a log before it has backups, so in the other
        // order a group that starts in between would look lost. Skip siblings that match this group in having
        // backups. They restore at the same time, and reading a directory whose files are moving would fail
        // the listing.
        var catalogue = Read(settings.Group);
        SiblingFacts[] siblings =
        [
            .. from sibling in settings.Siblings
               let hasBackups = Read(sibling.Group).Head is not null
               where hasBackups != (catalogue.Head is not null)
               select new SiblingFacts(sibling.Group, hasBackups, hasLog(sibling.DataDirectory)),
        ];
        return new TargetListing(catalogue, siblings);
    }

    /// <summary>
    /// Writes the server's data to empty disks. After a failure, the disks may hold partial data.
    /// </summary>
    public PreparedRestore Restore(
        BackupCatalogue catalogue, LogIdentity identity, IDisk log, IDisk snapshots,
        CancellationToken cancellation)
    {
        var siblings = settings.Siblings.Where(sibling => sibling.Restore is not null)
            .Select(sibling => (Server: sibling, Backups: Read(sibling.Group, cancellation)))
            .Where(sibling => sibling.Backups.Head is not null).ToList();
        BackupCatalogue[] all = [catalogue, .. siblings.Select(sibling => sibling.Backups)];
        var restore = Plan(SiblingGroup.Of(settings), catalogue, all, cancellation);
        restore.RequireChoice(cancellation);
        var ends = siblings.ConvertAll(one => RequirePlan(one.Server, one.Backups, all, cancellation));

        var restored = restore.WriteTo(log, snapshots, identity.Server, cancellation);
        string[] summary =
        [
            $"It has restored {restored}, from {target.Location}.", PositionText(restored, ends),
            restored.Dating, .. restored.Effects, .. restored.Skipped, .. restored.Warnings,
        ];
        return new PreparedRestore(string.Join(' ', summary), restored.Source);
    }

    /// <summary>
    /// Stores the <see cref="PieceName.RestoredMark"/>, unless the target belongs to another cluster.
    /// </summary>
    /// <exception cref="HarmlessRefusalException">
    /// The write failed, but the restore undoes no writes.
    /// </exception>
    public void MarkRestored(RestoreNote restore, IReadOnlyList<string> addresses)
    {
        if (Read(settings.Group) is not { HasSuccessor: false, Head: { LastPiece: { } last } head })
            return;

        var founding = last.History.Founding;
        if (!founding.IsRelatedTo(restore.Predecessor) || !AdmitsSuccessor(head, addresses)) return;

        try
        {
            target.Put(last.RestoredMark, [], CancellationToken.None);
        }
        catch (BackupTargetException e) when (founding == restore.Predecessor && last.Last == restore.Last)
        {
            throw new HarmlessRefusalException(e);
        }
    }

    private static string PositionText(RestoredGroup own, List<BackupPosition?> ofSiblings) =>
        ofSiblings.Count == 0 || ofSiblings.Contains(null)
            ? $"Its position is {own.Position}."
            : "For all groups, backup.restore means the position "
                + $"{BackupPosition.Join([own.Position, .. ofSiblings.OfType<BackupPosition>()])}.";

    private TargetRestore Plan(
        SiblingGroup server, BackupCatalogue catalogue, BackupCatalogue[] all, CancellationToken cancellation)
    {
        var goal = RestoreTimes.GoalOf(server.Restore!)!;
        var restore = new TargetRestore(target, catalogue, goal, all, cancellation)
        {
            Cluster = settings.Cluster,
            Settings = new LogSettings { SegmentBytes = settings.SegmentBytes },
            Choices = server.Choices,
            Scratch = Scratch,
            Progress = Progress,
        };
        if (!restore.IsSuperseded) return restore;

        // Refuse, or a time or position left in the settings would undo all writes since the last restore.
        var command = RestoreCommand.For(settings with { BackupRestore = server.Restore }, server);
        throw new UnusableBackupException(
            $"The backups have been restored since {server.Restore}, and have later writes. Set "
            + $"backup.restore = latest. To go back there anyway, stop one server, run '{command}' for it, "
            + "and start it again.");
    }

    /// <summary>
    /// Checks that a sibling can be restored before this group's restore begins a new history. If the sibling
    /// were refused later, and the operator gave up, "latest" would lack the writes that this restore has
    /// undone.
    /// </summary>
    /// <returns>Where the sibling's restore ends; null if that is unknown.</returns>
    private BackupPosition? RequirePlan(
        SiblingGroup sibling, BackupCatalogue backups, BackupCatalogue[] all, CancellationToken cancellation)
    {
        try
        {
            var restore = Plan(sibling, backups, all, cancellation);
            restore.RequireChoice(cancellation);
            if (settings.RestoresToPast) return restore.CheckLog(cancellation);

            return sibling.Restore == settings.BackupRestore ? backups.Head!.LastPiece!.Position : null;
        }
        catch (BackupTargetException)
        {
            if (!hasLog(sibling.DataDirectory)) throw;
            return null;
        }
        catch (Exception refusal) when (refusal is UnusableBackupException or OperationRefusedException)
        {
            // A sibling that has already been restored has changed the target, and no longer needs a plan.
            if (hasLog(sibling.DataDirectory)) return null;

            throw new UnusableBackupException(
                $"The restore of group {sibling.Group} is refused, so none begins. {refusal.Message}");
        }
    }

    // A corrupted last piece needs no mark, because no restore uses it.
    private bool AdmitsSuccessor(BackupHistory head, IReadOnlyList<string> addresses) =>
        HistoryEnd.Read(target, head, CancellationToken.None) is { Piece: var piece }
        && piece.Name == head.LastPiece && piece.AdmitsSuccessorAt(addresses);

    private BackupCatalogue Read(GroupName group, CancellationToken cancellation = default) =>
        BackupCatalogue.Read(target, group, cancellation);
}
