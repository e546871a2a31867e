using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka.Operations;

/// <summary>
/// Restores one group from a backup target, which it only reads. It needs no state machine: a full backup
/// becomes the snapshot, and the entries after it become a log that the new cluster commits and applies.
/// </summary>
internal sealed class TargetRestore
{
    private const int ChunkBytes = 64 * 1024;

    private readonly IBackupTarget _target;
    private readonly BackupCatalogue _catalogue;
    private readonly RestoreGoal _goal;
    private readonly BackupCatalogue[] _others;
    private readonly IReadOnlyList<RestorePlan> _plans;
    private readonly List<string> _planWarnings = [];
    private BackupPosition? _end;
    private LaterErases? _erases;

    /// <summary>Plans the restore, and writes nothing.</summary>
    /// <param name="target">The target.</param>
    /// <param name="catalogue">The group's backups in the target.</param>
    /// <param name="goal">The restore point.</param>
    /// <param name="together">
    /// All groups being restored, so that errors can suggest positions for them.
    /// </param>
    /// <param name="cancellation">Cancels the planning.</param>
    /// <exception cref="UnusableBackupException">The group cannot be restored to that point.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public TargetRestore(
        IBackupTarget target, BackupCatalogue catalogue, RestoreGoal goal,
        IEnumerable<BackupCatalogue>? together = null, CancellationToken cancellation = default)
    {
        (_target, _catalogue, _goal) = (target, catalogue, goal);
        _others = [.. together?.Where(other => other.Group != catalogue.Group) ?? []];
        try
        {
            _plans = Plan(cancellation);
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException)
        {
            throw Advised(e, AdviceOn(catalogue, cancellation).InsteadOf(goal));
        }
    }

    /// <summary>
    /// The new cluster's name. If null, the new cluster keeps the backed-up cluster's name and replaces it.
    /// </summary>
    public ClusterId? Cluster { get; init; }

    /// <summary>For a journal: whether it starts paused, and whether later erasures are repeated.</summary>
    public RestoreChoices Choices { get; init; }

    /// <summary>A folder for temporary files; null for the system's default.</summary>
    public string? Scratch { get; init; }

    /// <summary>The settings of the new log.</summary>
    public LogSettings Settings { get; init; } = new();

    /// <summary>
    /// Whether the newest restorable backups come from a later cluster (one with another founding id) than
    /// the backups that contain the restore point.
    /// </summary>
    public bool IsSuperseded => _catalogue.Histories.Last(history => history.Spans.Any()).Id.Founding
        != _plans[0].Full.History.Founding;

    /// <summary>Reports the restore's progress; null to report none.</summary>
    public RestoreProgress? Progress { get; init; }

    /// <summary>Writes a server's data to empty disks. A failure leaves partial data on them.</summary>
    /// <exception cref="UnusableBackupException">An object is damaged or missing.</exception>
    /// <exception cref="UnusableLogException">A full backup has an unknown format.</exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    /// <exception cref="DiskException">A disk failed.</exception>
    /// <exception cref="OperationRefusedException">
    /// There are erasures after the restore point, and the operator has not chosen whether to repeat them.
    /// </exception>
    public RestoredGroup WriteTo(IDisk log, IDisk snapshots, ServerId server, CancellationToken cancellation)
    {
        List<Exception> failures = [];
        var (plan, backup) = FetchBest(snapshots, failures, cancellation);
        var identity = new LogIdentity(Cluster ?? backup.Cluster, _catalogue.Group, server);
        var (keepsName, isJournal) = (identity.Cluster == backup.Cluster, backup.IsJournal);
        var erases = isJournal ? FindErases(cancellation) : null;
        var pause = isJournal ? Choices.PauseOf(keepsName) : null;
        Restoration.WriteState(backup, snapshots, identity);
        snapshots.Delete(RestoreDirectory.DownloadName);

        var appended = erases?.Repeat(Scratch, cancellation) ?? [];
        if (pause is not null) appended.Add(pause.Value);
        var reader = new PlanReader(_target, plan);
        var last = ReadLog(
            plan, reader,
            entries => Restoration.WriteLog(log, identity, plan.Full.Last, entries, appended, Settings),
            cancellation);
        List<string> warnings = [.. _planWarnings, .. CheckTimes(reader.Steps, cancellation)];
        if (erases is { HasGap: true })
            warnings.Add(
                "A part of the log after that moment is missing or damaged. If it had erases, their data is "
                + "back, so repeat them from your own records.");

        var predecessor = keepsName ? plan.Full.History.Founding : FoundingId.None;
        var earlier = _catalogue.Histories.Select(history => history.Id.Founding).Distinct();
        Restoration.WriteNote(snapshots, new RestoreNote(last, predecessor, [.. earlier]), appended);
        return new RestoredGroup(identity, plan, last, failures.ConvertAll(failure => failure.Message))
        {
            Source = backup.Cluster,
            LastWrite = reader.LastWrite,
            Warnings = warnings,
            IsPaused = pause is not null,
            LaterErases = erases?.Count ?? 0,
        };
    }

    /// <summary>
    /// Passes the full backup and the entries after it to a function. The backup is downloaded to the scratch
    /// disk.
    /// </summary>
    public T Read<T>(
        IDisk scratch, Func<Backup, IEnumerable<LogEntry>, T> consume, CancellationToken cancellation)
    {
        var (plan, backup) = FetchBest(scratch, failures: [], cancellation);
        var reader = new PlanReader(_target, plan);
        return ReadLog(plan, reader, entries => consume(backup, entries), cancellation);
    }

    /// <summary>
    /// Checks for erasures after the restore point, so that the restore can fail before the download.
    /// <see cref="WriteTo"/> makes the same check, but only after the download.
    /// </summary>
    /// <exception cref="OperationRefusedException">
    /// A journal has such erasures, and the operator has not chosen whether to repeat them.
    /// </exception>
    public void RequireChoice(CancellationToken cancellation)
    {
        if (Choices.RepeatsErases is null && _goal is not RestoreGoal.Latest
            && LooksLikeJournal(cancellation))
            FindErases(cancellation);
    }

    /// <summary>Reads the log as a restore does, but no full backup, and writes nothing.</summary>
    /// <returns>Where the restore would end.</returns>
    /// <exception cref="UnusableBackupException">
    /// A piece of the log is unusable, or the requested time occurs twice because a clock went backwards.
    /// </exception>
    /// <exception cref="BackupTargetException">The target failed.</exception>
    public BackupPosition CheckLog(CancellationToken cancellation)
    {
        if (_end is not null) return _end;

        var reader = new PlanReader(_target, _plans[0]);
        ReadLog(_plans[0], reader, entries => entries.LongCount(), cancellation);
        CheckTimes(reader.Steps, cancellation);
        return _end = _plans[0].Full.Position with { Index = reader.Reached };
    }

    /// <summary>
    /// Checks for backward clock steps. Runs after the log was read, because the entries may reveal steps
    /// that the times in the object names do not.
    /// </summary>
    /// <returns>The warnings.</returns>
    /// <exception cref="UnusableBackupException">The log has the goal's time more than once.</exception>
    private string[] CheckTimes(IReadOnlyList<ClockStep> found, CancellationToken cancellation)
    {
        var catalogue = _catalogue.With(found);
        if (catalogue.Timeline.LargestStep is not { } step) return [];
        if (_goal is not RestoreGoal.Time(var time))
            return [$"{step.Facts} The restored position does not depend on them."];

        var advice = AdviceOn(catalogue, cancellation);
        try
        {
            catalogue.RefuseRepeated(time);
        }
        catch (UnusableBackupException refusal)
        {
            throw Advised(refusal, advice.InsteadOf(_goal));
        }

        return [$"{step.Facts} {advice.Around(time, step)}"];
    }

    // Keeps the exception type: a failed read does not show that the object is damaged.
    private static Exception Advised(Exception failure, string advice) => failure is BackupTargetException
        ? new BackupTargetException($"{failure.Message} The data may be sound, so try again first. {advice}")
        : new UnusableBackupException($"{failure.Message} {advice}");

    // The old members and their founding id must not be restored. The entry becomes a no-op instead of being
    // dropped, because session ids and some tokens are log indexes.
    private static LogEntry WithoutMembers(LogEntry entry) =>
        entry.Kind == EntryKind.Configuration ? LogEntry.Create(entry.Id, EntryKind.NoOp, []) : entry;

    private IReadOnlyList<RestorePlan> Plan(CancellationToken cancellation)
    {
        switch (_goal)
        {
            case RestoreGoal.Time(var moment):
                var laterWrites = new LaterWrites(_target, moment, cancellation);
                var exact = laterWrites.Exclude(_catalogue.PlansFor(moment));
                if (laterWrites.Warning is { } warning) _planWarnings.Add(warning);
                return exact;
            case RestoreGoal.Position position:
                return _catalogue.PlansFor(position.Of(_catalogue.Group) ?? throw new UnusableBackupException(
                    $"The position has no part for group {_catalogue.Group}."));
            default:
                var plans = _catalogue.PlansForLatest();
                if (NewerHistories.Find(_target, _catalogue, cancellation) is not { } newer) return plans;

                throw new UnusableBackupException(
                    $"{_catalogue.Describe(_catalogue.Head!)} comes last by its number, but "
                    + $"{_catalogue.Describe(newer)} may have the newer log. So neither is the latest.");
        }
    }

    private RestoreAdvice AdviceOn(BackupCatalogue catalogue, CancellationToken cancellation) =>
        new(_target, catalogue, _others, cancellation);

    private T ReadLog<T>(
        RestorePlan plan, PlanReader reader, Func<IEnumerable<LogEntry>, T> consume,
        CancellationToken cancellation)
    {
        var entries = reader.Read(cancellation).Select(entry =>
        {
            Progress?.OnEntry(_catalogue.Group, entry.Index, plan.End);
            return WithoutMembers(entry);
        });
        try
        {
            return consume(entries);
        }
        catch (Exception e) when (e is UnusableBackupException or BackupTargetException)
        {
            var reached = plan.Full.Position with { Index = reader.Reached };
            var time = BackupCatalogue.Text(reader.LastWrite ?? plan.Full.Time);
            var advice = AdviceOn(_catalogue, cancellation).Without([reached, .. LaterFullBackup()], _goal);
            throw Advised(e, $"The log was read up to entry {reader.Reached}, of {time}. {advice}");
        }
    }

    private IEnumerable<BackupPosition> EarlierEnd() => _catalogue.RestorableRuns
        .TakeWhile(run => !run.FullBackups.Contains(_plans[0].Full)).Select(run => run.Pieces[^1].Position)
        .TakeLast(1);

    private IEnumerable<BackupPosition> LaterFullBackup() => _catalogue.RestorableRuns
        .SelectMany(run => run.FullBackups).SkipWhile(full => full != _plans[0].Full).Skip(1)
        .Select(full => full.Position).Take(1);

    private bool LooksLikeJournal(CancellationToken cancellation)
    {
        try
        {
            var start = new byte[SnapshotFileHeader.FixedBytes];
            using var content = _target.Open(_plans[0].Full.Path, cancellation);
            content.ReadAtLeast(start, start.Length, throwOnEndOfStream: false);
            return SnapshotFileHeader.KindIn(start) == StateKind.Journal;
        }
        catch (BackupTargetException)
        {
            return false;   // The download tells.
        }
    }

    /// <returns>Null if a journal's restore need not look for erases.</returns>
    private LaterErases? FindErases(CancellationToken cancellation)
    {
        if (Choices.RepeatsErases == false || _goal is RestoreGoal.Latest) return null;

        _erases ??= new LaterErases(_target, _catalogue, CheckLog(cancellation), cancellation);
        if (_erases.Count == 0 || Choices.RepeatsErases is not null) return _erases;

        throw new OperationRefusedException(
            $"The backups of group {_catalogue.Group} have erases of {_erases.Count} "
            + $"{(_erases.Count == 1 ? "id" : "ids")} after that moment, and the restore would bring their "
            + $"data back. Nothing was restored. To erase them again, choose {RestoreChoices.Repeat}. To get "
            + $"their data back, choose {RestoreChoices.Undo}. Give the choice to the flag --later-erases, "
            + "or to the setting backup.later-erases.");
    }

    private (RestorePlan, Backup) FetchBest(
        IDisk disk, List<Exception> failures, CancellationToken cancellation)
    {
        foreach (var plan in _plans)
            if (Fetch(plan.Full, disk, failures, cancellation) is { } backup) return (plan, backup);

        var facts = $"Group {_catalogue.Group} has no usable full backup for this moment. "
            + $"{string.Join(' ', failures.Select(failure => failure.Message))} "
            + AdviceOn(_catalogue, cancellation).Without([.. EarlierEnd(), .. LaterFullBackup()], _goal);
        throw failures.Exists(failure => failure is BackupTargetException)
            ? new BackupTargetException(facts)
            : new UnusableBackupException(facts);
    }

    private Backup? Fetch(
        FullBackupName full, IDisk snapshots, List<Exception> failures, CancellationToken cancellation)
    {
        try
        {
            Download(full, snapshots, cancellation);
            var backup = Backup.Open(snapshots, RestoreDirectory.DownloadName);
            if (backup.Group == full.Group && backup.Snapshot.Last == full.Last) return backup;

            AddUnusable($"is another backup: it has group {backup.Group} up to entry {backup.Snapshot.Last}");
        }
        catch (DamagedSnapshotException damage)
        {
            AddUnusable($"is damaged: its copy as {damage.Facts}");
        }
        catch (BackupTargetException missing) when (missing.IsNotFound)
        {
            AddUnusable("has been deleted since it was listed");
        }
        catch (BackupTargetException failure)
        {
            failures.Add(new BackupTargetException(
                $"The object {full} could not be read, and may be sound. {failure.Message}"));
        }

        return null;

        void AddUnusable(string facts) =>
            failures.Add(new UnusableBackupException($"The object {full} {facts}."));
    }

    private void Download(FullBackupName full, IDisk snapshots, CancellationToken cancellation)
    {
        using var content = _target.Open(full.Path, cancellation);
        using var file = snapshots.Create(RestoreDirectory.DownloadName);
        var (appender, chunk, bytes) = (new FileAppender(file), new byte[ChunkBytes], 0L);
        while (content.Read(chunk) is > 0 and var count)
        {
            appender.Append(chunk.AsSpan(0, count));
            bytes += count;
            Progress?.OnDownloaded(full.Group, bytes);
        }
    }
}
