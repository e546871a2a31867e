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

/// <summary>Uses a backup target for a server without a cluster. Each call blocks.</summary>
internal sealed class StartBackups(RaftNodeSettings settings, IBackupTarget target)
{
    /// <param name="hasLog">Whether a data directory of this node has entries.</param>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public TargetListing List(Func<string, bool> hasLog)
    {
        // A group has a log before it has backups, so the target comes first. Otherwise, a group that begins
        // in between would look lost. Groups that are alike restore at the same time, and a look at a
        // directory whose files are moving would fail the listing.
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

    /// <summary>Writes the server's data to empty disks. After a failure they have a part of it.</summary>
    public PreparedRestore Restore(
        BackupCatalogue catalogue, LogIdentity identity, IDisk log, IDisk snapshots,
        CancellationToken cancellation)
    {
        _ = RestoreTimes.TryParse(settings.BackupRestore!, out var time);
        var restore = new TargetRestore(target, catalogue, time)
        {
            Cluster = identity.Cluster,
            Settings = new LogSettings { SegmentBytes = settings.SegmentBytes },
        };

        // Otherwise, a time that was left in the settings would undo all that was written since.
        if (restore.IsSuperseded)
            throw new UnusableBackupException(
                $"The backups have been restored since {settings.BackupRestore}, and have later writes. Set "
                + "backup.restore = latest. To go back to that time anyway, stop one server, run "
                + $"'{RestoreCommand.For(settings)}' for it, and start it again.");

        var restored = restore.WriteTo(log, snapshots, identity.Server, cancellation);
        string[] summary = [$"It has restored {restored}, from {target.Location}.", .. restored.Damages];
        return new PreparedRestore(string.Join(' ', summary), restored.Source);
    }

    /// <summary>Stores the <see cref="PieceName.RestoredMark"/>, unless the target is another's.</summary>
    /// <exception cref="HarmlessRefusalException">That failed, but the restore undoes nothing.</exception>
    public void MarkRestored(RestoreNote restore, IReadOnlyList<string> addresses)
    {
        if (Read(settings.Group) is not { HasSuccessor: false, Head.LastPiece: { } last }) return;

        var founding = last.History.Founding;
        if (!founding.IsRelatedTo(restore.Predecessor) || !AdmitsSuccessor(last, addresses)) return;

        try
        {
            target.Put(last.RestoredMark, [], CancellationToken.None);
        }
        catch (BackupTargetException e) when (founding == restore.Predecessor && last.Last == restore.Last)
        {
            throw new HarmlessRefusalException(e);
        }
    }

    private bool AdmitsSuccessor(PieceName last, IReadOnlyList<string> addresses)
    {
        try
        {
            return BackupLog.ReadPiece(target, last, CancellationToken.None).AdmitsSuccessorAt(addresses);
        }
        catch (UnusableBackupException)
        {
            return false;   // A damaged end needs no mark, because no restore takes it.
        }
    }

    private BackupCatalogue Read(GroupName group) =>
        BackupCatalogue.Read(target, group, CancellationToken.None);
}
