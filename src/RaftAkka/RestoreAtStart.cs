// It moves files between directories and waits for a network, which only real nodes do.
#pragma warning disable RS0030

using RaftAkka.Backups;
using RaftAkka.Log;
using RaftAkka.Operations;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;
using RaftAkka.Snapshots;
using RaftAkka.Targets;

namespace RaftAkka;

/// <summary>
/// Restores a backup into a node's own data directory. The backup is downloaded into staging folders while
/// the empty server runs, so the server still answers probes, and still notices a live cluster. The files
/// move into place the next time the log opens. A crash at any step leaves an empty server, which starts the
/// restore again.
/// </summary>
/// <param name="settings">The node's settings.</param>
/// <param name="openTarget">Opens its backup target, as <see cref="BackupTargets.At"/> does.</param>
#pragma warning disable CA1001 // The token's source has no timer, and so nothing to free.
internal sealed class RestoreAtStart(
    RaftNodeSettings settings, Func<Action<string>?, IBackupTarget> openTarget) : IRestoreSource
#pragma warning restore CA1001
{
    public const string StagingName = "restoring";

    // Limits the wait for cleanup, because a call on a hung mount cannot be interrupted. The next start
    // deletes what such a download leaves behind.
    private static readonly TimeSpan CleanUpMax = TimeSpan.FromSeconds(5);

    private readonly Lock _queueing = new();
    private readonly HintFile _emptyStart = EmptyStartOf(settings);
    private volatile Task _lastQueued = Task.CompletedTask;
    private volatile CancellationTokenSource? _preparation;
    private volatile bool _isAdopted;
    private volatile string? _progress;

    /// <inheritdoc/>
    public string? Progress => _progress;

    /// <inheritdoc/>
    public BackupHistory? Silent { get; private set; }

    /// <inheritdoc/>
    public bool HasStartedEmpty { get; private set; } =
        EmptyStartOf(settings).Read() is [var setting] && setting == settings.BackupRestore;

    private string Snapshots => Path.Combine(settings.DataDirectory, SnapshotFileNames.Directory);

    // The log and the snapshots each have a staging folder, because they may be on different volumes.
    private string StagedLog => Path.Combine(settings.DataDirectory, StagingName);

    private string StagedSnapshots => Path.Combine(Snapshots, StagingName);

    /// <inheritdoc/>
    public void OnEmptyStart()
    {
        HasStartedEmpty = true;
        _emptyStart.Write([settings.BackupRestore ?? "off"]);
    }

    /// <inheritdoc/>
    public Task<TargetListing> ListAsync() => InBackground(() =>
    {
        using var target = openTarget(settings.BackupRestore is null ? null : Show);

        // A share that is not mounted must not look like a first start.
        var isFolder = !BackupTargets.IsAddress(settings.BackupTarget!);
        if (settings.BackupRestore is not null && isFolder && !Directory.Exists(target.Location))
            throw new BackupTargetException(
                $"There is no folder {target.Location}. Mount it, or create it for a cluster's first start.");

        return new StartBackups(settings, target, HasLog).List();
    });

    /// <inheritdoc/>
    public Task<PreparedRestore> PrepareAsync(BackupCatalogue catalogue, LogIdentity identity)
    {
        _progress = null;
        var cancellation = (_preparation = new CancellationTokenSource()).Token;
        return Enqueue(() => Prepare(catalogue, identity, cancellation));
    }

    /// <inheritdoc/>
    public void Adopt(BackupHistory? silent) => (_isAdopted, _preparation, Silent) = (true, null, silent);

    /// <inheritdoc/>
    public Task MarkRestoredAsync(RestoreNote restore, IReadOnlyList<string> addresses) =>
        InBackground(() =>
        {
            using var target = openTarget(null);
            new StartBackups(settings, target, HasLog).MarkRestored(restore, addresses);
            return true;
        });

    /// <inheritdoc/>
    public void Discard()
    {
        if (_preparation is not { } preparation) return;

        _preparation = null;
        _ = preparation.CancelAsync();
        _ = Enqueue(() =>
        {
            DeleteStaged();
            return true;
        });
    }

    /// <inheritdoc/>
    public void AwaitCleanUp() => Task.WaitAny([_lastQueued], CleanUpMax);

    /// <summary>
    /// Locks the data directory for the log, and moves an adopted restore into it, if there is one.
    /// </summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    public IDisk OpenLog() => Enqueue<IDisk>(() =>
    {
        var log = FileDisk.At(settings.DataDirectory);
        try
        {
            Install(log);
            return log;
        }
        catch
        {
            log.Dispose();
            throw;
        }
    }).GetAwaiter().GetResult();

    // Stores the value that backup.restore had at the last start without data.
    private static HintFile EmptyStartOf(RaftNodeSettings settings) =>
        new(settings.DataDirectory, "restore-setting", isNeeded: _ => settings.RestoresToPast);

    private static Task<T> InBackground<T>(Func<T> work) => Task.Factory.StartNew(
        work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    // The directory's server may be running. Its log is read only as a last resort, if there is no founding
    // note or snapshot yet to show that it has data.
    private static bool HasLog(string directory)
    {
        var names = ReadOnlyDisk.NamesIn(directory);
        if (names.Count == 0 || names.Contains(SegmentedLog.RestoreMarker)) return false;

        if (new FoundingNote(directory).Read() != FoundingId.None) return true;

        var snapshots = ReadOnlyDisk.NamesIn(Path.Combine(directory, SnapshotFileNames.Directory));
        if (snapshots.Any(SnapshotFileNames.IsAny)) return true;

        using var log = ReadOnlyDisk.Unlocked(directory);
        return DataDirectory.Inspect(log, snapshots: null).LogLast.Index > LogIndex.Zero;
    }

    // All work on the staged files runs in the order of its calls, so a deletion never overtakes a download.
    private Task<T> Enqueue<T>(Func<T> work)
    {
        lock (_queueing)
        {
            var next = _lastQueued.ContinueWith(
                _ => work(), CancellationToken.None, TaskContinuationOptions.LongRunning,
                TaskScheduler.Default);
            _lastQueued = next;
            return next;
        }
    }

    private PreparedRestore Prepare(
        BackupCatalogue catalogue, LogIdentity identity, CancellationToken cancellation)
    {
        DeleteStaged();
        using var target = openTarget(Show);
        using var log = FileDisk.At(StagedLog);
        using var snapshots = FileDisk.At(StagedSnapshots);
        var backups = new StartBackups(settings, target, HasLog)
        {
            Progress = new(Show, TimeProvider.System),
            Scratch = StagedSnapshots,
        };
        return backups.Restore(catalogue, identity, log, snapshots, cancellation);
    }

    private void Show(string progress) => _progress = progress;

    private void Install(IDisk log)
    {
        var (directory, isAdopted) = (new RestoreDirectory(log), _isAdopted);
        _isAdopted = false;

        // Clean up an interrupted restore only if raft.backup.restore is set. Otherwise its marker blocks
        // startup.
        var wasInterrupted = settings.BackupRestore is not null && directory.IsMarked;
        if ((isAdopted || wasInterrupted) && directory.Contents is null)
        {
            directory.Begin().Dispose();
            if (isAdopted)
            {
                MoveFiles(StagedSnapshots, Snapshots);
                MoveFiles(StagedLog, settings.DataDirectory);
            }

            directory.End();
        }

        DeleteStaged();
    }

    private static void MoveFiles(string from, string to)
    {
        try
        {
            foreach (var file in Directory.GetFiles(from))
                File.Move(file, Path.Combine(to, Path.GetFileName(file)), overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new DiskException(
                $"move the restored files from {from}: {e.Message.TrimEnd('.')}", DiskFailure.Refused, e);
        }

        using var directory = DirectoryHandle.Open(to);
        directory.Sync();
    }

    private void DeleteStaged()
    {
        foreach (var folder in ((string[])[StagedSnapshots, StagedLog]).Where(Directory.Exists))
        {
            try
            {
                Directory.Delete(folder, recursive: true);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new DiskException($"delete {folder}: {e.Message.TrimEnd('.')}", DiskFailure.Refused, e);
            }
        }
    }
}
