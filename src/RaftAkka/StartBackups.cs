using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Targets;

namespace RaftAkka;

/// <summary>Reads a backup target for an empty server, as its settings say. Each call blocks.</summary>
internal sealed class StartBackups(RaftNodeSettings settings, IBackupTarget target)
{
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public TargetListing List() => new(BackupCatalogue.Read(target, settings.Group, CancellationToken.None));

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
                + "backup.restore = latest. To go back to that time anyway, use 'raftakka restore --to'.");

        var restored = restore.WriteTo(log, snapshots, identity.Server, cancellation);
        string[] summary = [$"It has restored {restored}, from {target.Location}.", .. restored.Damages];
        return new PreparedRestore(string.Join(' ', summary), restored.Source);
    }
}
