using Akka.Event;
using Microsoft.Data.Sqlite;
using RaftAkka.Persistence.Handling;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Removes a view's old data: the files of other builds and, for a purge, the bytes of deleted rows in the
/// current file. A failure here does not stop the view.
/// </summary>
internal sealed class FolderCleaner(
    ViewPlan plan, ViewFolder folder, ViewFile file, ViewProgress progress, ViewSkips skips)
{
    // Queries that started on the old file usually finish within this time.
    private static readonly TimeSpan LastQueriesTime = TimeSpan.FromSeconds(3);

    private readonly long _created = plan.Clock.GetTimestamp();
    private FileRewrite? _rewrite;
    private bool _hasCleared;
    private long _failedAt;

    /// <summary>Why old data is left, as a sentence; null if nothing has failed.</summary>
    public string? Failure { get; private set; }

    /// <summary>The files that this process has dropped. A connection may still have one open.</summary>
    public required IReadOnlyCollection<SharedFile> Dropped { get; init; }

    /// <summary>Completes when the running rewrite has copied the file; null without a rewrite.</summary>
    public Task? Copying => _rewrite?.Copied;

    /// <summary>
    /// The rewritten file, once the view should switch to it. That file's cleaner finishes the purge.
    /// </summary>
    public ViewFile? Successor { get; private set; }

    /// <summary>Takes the next step, without waiting for a rewrite.</summary>
    /// <param name="purgeThrough">The offset of the journal's last purge.</param>
    /// <param name="reached">The file has all events up to this offset.</param>
    /// <param name="stop">Ends the wait.</param>
    public async Task RunAsync(long purgeThrough, long reached, CancellationToken stop)
    {
        var mustPurge = purgeThrough > progress.PurgedThrough
            && (purgeThrough <= file.PurgedThrough || (file.IsBuilt && purgeThrough <= reached));

        // Keep the former file until the new one is built, so that a rollback of the release can still use
        // it.
        var mustClear = !_hasCleared && file.IsBuilt;
        var backsOff = Failure is not null && plan.Clock.GetElapsedTime(_failedAt) < plan.Limits.MaxBackoff;
        try
        {
            if (_rewrite is not null)
            {
                if (!await _rewrite.TryCatchUpAsync(reached, stop).ConfigureAwait(false)) return;

                Successor = _rewrite.Release();
            }
            else if ((mustPurge || mustClear) && !backsOff)
            {
                await ViewThreads.RunLongAsync(() => Clean(mustPurge ? purgeThrough : null, reached))
                    .ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            || (e is SqliteException && !SqliteText.IsDamage(e)))
        {
            var failure = $"It has old data left, and tries again to remove it: {ProjectionText.Of(e)}.";
            if (failure != Failure)
                plan.Log.Warning(LogId.ViewNotCleaned, "The view {0}: {1}", plan.Name, failure);
            Failure = failure;
            _failedAt = plan.Clock.GetTimestamp();
            await EndRewriteAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Call it when the view stops writing events to the file.</summary>
    public async Task EndRewriteAsync()
    {
        (var rewrite, _rewrite) = (_rewrite, null);
        if (rewrite is not null) await rewrite.EndAsync().ConfigureAwait(false);
    }

    private void Clean(long? purgeThrough, long reached)
    {
        var isNew = purgeThrough is { } offset && !folder.HasSeenPurge(offset);
        if (file.IsBuilt || isNew) folder.DeleteAllBut(file.Path);
        _hasCleared = file.IsBuilt;
        if (purgeThrough is not { } through)
        {
            Failure = null;
        }
        else if (file.PurgedThrough < through)
        {
            _rewrite = new FileRewrite(plan, file.Path, folder.NewFile(plan.Layout), skips, reached);
        }
        else if (!Dropped.Any(dropped => dropped.IsOpen))
        {
            if (isNew) folder.RecordPurge(through);
            Failure = null;
            progress.OnPurged(through);
        }
        else if (plan.Clock.GetElapsedTime(_created) > LastQueriesTime)
        {
            throw new IOException(
                "A connection still has a former file open. Close the contexts that stay open, or restart "
                + "this instance");
        }
    }
}
