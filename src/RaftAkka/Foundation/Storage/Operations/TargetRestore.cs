using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>What a <see cref="TargetRestore"/> has written.</summary>
/// <param name="Identity">The server whose data it is.</param>
/// <param name="Plan">The objects that it has used.</param>
/// <param name="Last">The last entry.</param>
/// <param name="Damages">The later full backups that it could not use, each in a sentence.</param>
internal sealed record RestoredGroup(
    LogIdentity Identity, RestorePlan Plan, EntryId Last, IReadOnlyList<string> Damages)
{
    /// <summary>The cluster that wrote the backups.</summary>
    public required ClusterId Source { get; init; }

    /// <summary>The wrong clocks that make the time of the latest moment uncertain.</summary>
    public IReadOnlyList<ClockDoubt> Doubts { get; init; } = [];

    /// <summary>Whether the new cluster replaces the one that wrote the backups.</summary>
    public bool KeepsName => Identity.Cluster == Source;

    public override string ToString() =>
        $"group {Identity.Group} of cluster {Identity.Cluster} as of {BackupCatalogue.Text(Plan.Moment)}, "
        + $"up to index {Last.Index}" + (KeepsName ? "" : $", from the backups of cluster {Source}");
}

/// <summary>
/// Restores one group from a backup target, which it only reads. It needs no state machine: a full backup
/// becomes the snapshot, and the entries after it become a log that the new cluster commits and applies.
/// </summary>
internal sealed class TargetRestore
{
    private const int ChunkBytes = 64 * 1024;

    private readonly IBackupTarget _target;
    private readonly BackupCatalogue _catalogue;
    private readonly IReadOnlyList<RestorePlan> _plans;

    /// <param name="target">The target.</param>
    /// <param name="catalogue">What it has of the group.</param>
    /// <param name="time">The moment to restore; null for the latest.</param>
    /// <exception cref="UnusableBackupException">The target lacks that moment.</exception>
    public TargetRestore(IBackupTarget target, BackupCatalogue catalogue, DateTimeOffset? time)
    {
        (_target, _catalogue) = (target, catalogue);
        _plans = time is { } moment ? catalogue.PlansFor(moment) : catalogue.PlansForLatest();
    }

    /// <summary>
    /// The new cluster's name; null to keep that of the backup, and so to replace its cluster.
    /// </summary>
    public ClusterId? Cluster { get; init; }

    /// <summary>The settings of the new log.</summary>
    public LogSettings Settings { get; init; } = new();

    /// <summary>Whether a restored cluster has restorable backups after the one with the moment.</summary>
    public bool IsSuperseded =>
        _catalogue.RestorableRuns.Last().History.Founding != _plans[0].Full.History.Founding;

    /// <summary>Writes a server's data to empty disks. After a failure they have a part of it.</summary>
    /// <exception cref="UnusableBackupException">An object is damaged or missing.</exception>
    /// <exception cref="UnusableLogException">A full backup has an unknown format.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    /// <exception cref="DiskException">A disk failed.</exception>
    public RestoredGroup WriteTo(IDisk log, IDisk snapshots, ServerId server, CancellationToken cancellation)
    {
        List<string> damages = [];
        foreach (var plan in _plans)
        {
            if (Fetch(plan.Full, snapshots, damages, cancellation) is not { } backup) continue;

            var identity = new LogIdentity(Cluster ?? backup.Cluster, _catalogue.Group, server);
            Restoration.WriteState(backup, snapshots, identity);
            snapshots.Delete(RestoreDirectory.DownloadName);
            var last = WriteLog(log, identity, plan, cancellation);

            var keepsName = identity.Cluster == backup.Cluster;
            var predecessor = keepsName ? plan.Full.History.Founding : FoundingId.None;
            var earlier = _catalogue.Histories.Select(history => history.Id.Founding).Distinct();
            Restoration.WriteNote(snapshots, new RestoreNote(last, predecessor, [.. earlier]));
            return new RestoredGroup(identity, plan, last, damages)
            {
                Source = backup.Cluster,
                Doubts =
                    plan.Cut is null ? [.. _catalogue.Clocks.Doubts.Where(one => one.Until is null)] : [],
            };
        }

        throw new UnusableBackupException(
            $"Group {_catalogue.Group} has no usable full backup for this moment. "
            + string.Join(' ', damages));
    }

    // The old members and their founding id must not come back. The entry keeps its place, because sessions
    // and some tokens are log indexes.
    private static LogEntry WithoutMembers(LogEntry entry) =>
        entry.Kind == EntryKind.Configuration ? LogEntry.Create(entry.Id, EntryKind.NoOp, []) : entry;

    private EntryId WriteLog(
        IDisk log, LogIdentity identity, RestorePlan plan, CancellationToken cancellation)
    {
        var sound = plan.Full.Last.Index;
        var entries = BackupLog.Read(_target, plan, cancellation).Select(entry =>
        {
            sound = entry.Index;
            return WithoutMembers(entry);
        });
        try
        {
            return Restoration.WriteLog(log, identity, plan.Full.Last, entries, Settings);
        }
        catch (UnusableBackupException damage) when (damage is not MomentInDoubtException)
        {
            throw new UnusableBackupException($"{damage.Message} {AdviceAfter(sound, plan.Full)}");
        }
    }

    private string AdviceAfter(LogIndex sound, FullBackupName full)
    {
        var moment = _catalogue.LastMomentUpTo(full.History, sound);
        var ofTime = moment is { } time
            ? $"To do without it and all later writes, restore to {BackupCatalogue.Text(time)} or earlier."
            : "No earlier time is restorable.";
        return moment >= full.Time
            ? ofTime
            : $"{ofTime} The full backup {full} has later writes: to get only its state, copy it out of the "
                + "target, and restore that file.";
    }

    private Backup? Fetch(
        FullBackupName full, IDisk snapshots, List<string> damages, CancellationToken cancellation)
    {
        try
        {
            Download(full, snapshots, cancellation);
            var backup = Backup.Open(snapshots, RestoreDirectory.DownloadName);
            if (backup.Group == full.Group && backup.Snapshot.Last == full.Last) return backup;

            damages.Add(
                $"The object {full} is another backup: it has group {backup.Group} up to entry "
                + $"{backup.Snapshot.Last}.");
        }
        catch (DamagedSnapshotException damage)
        {
            damages.Add($"The object {full} is damaged: its copy as {damage.Facts}.");
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            damages.Add($"The object {full} has been deleted since it was listed.");
        }

        return null;
    }

    private void Download(FullBackupName full, IDisk snapshots, CancellationToken cancellation)
    {
        using var content = _target.Open(full.Path, cancellation);
        using var file = snapshots.Create(RestoreDirectory.DownloadName);
        var (appender, chunk) = (new FileAppender(file), new byte[ChunkBytes]);
        while (content.Read(chunk) is > 0 and var count) appender.Append(chunk.AsSpan(0, count));
    }
}
