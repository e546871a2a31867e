using Akka.Event;
using Microsoft.Data.Sqlite;
using RaftAkka.Persistence.Handling;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Removes old data beside and within one file: the files of other builds, and for a purge the bytes of
/// deleted rows. A failure here does not stop the view.
/// </summary>
internal sealed class FolderCleaner(ViewPlan plan, ViewFolder folder, ViewFile file, ViewProgress progress)
{
    private bool _hasCleared;
    private long _failedAt;

    /// <summary>Why old data is left, as a sentence; null if nothing has failed.</summary>
    public string? Failure { get; private set; }

    /// <summary>The files that this process has dropped. A connection may still have one open.</summary>
    public required IReadOnlyCollection<SharedFile> Dropped { get; init; }

    /// <param name="purgeThrough">The offset of the journal's last purge.</param>
    /// <param name="reached">The file has all events up to this offset.</param>
    public Task RunAsync(long purgeThrough, long reached)
    {
        var mustPurge = purgeThrough > progress.PurgedThrough
            && purgeThrough <= Math.Max(reached, file.PurgedThrough);

        // Until the file is built, a rollback still finds the former one.
        var mustClear = !_hasCleared && file.IsBuilt;
        var backsOff = Failure is not null && plan.Clock.GetElapsedTime(_failedAt) < plan.Limits.MaxBackoff;
        return (mustPurge || mustClear) && !backsOff
            ? ViewThreads.RunLongAsync(() => Clean(mustPurge ? purgeThrough : null))
            : Task.CompletedTask;
    }

    private void Clean(long? purgeThrough)
    {
        try
        {
            if (file.IsBuilt) folder.DeleteAllBut(file.Path);
            _hasCleared = file.IsBuilt;
            if (purgeThrough is { } through) Purge(through);
            Failure = null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException
            || (e is SqliteException && !SqliteText.IsDamage(e)))
        {
            var failure = $"It has old data left, and tries again to remove it: {ProjectionText.Of(e)}.";
            if (failure != Failure)
                plan.Log.Warning(LogId.ViewNotCleaned, "The view {0}: {1}", plan.Name, failure);
            Failure = failure;
            _failedAt = plan.Clock.GetTimestamp();
        }
    }

    private void Purge(long through)
    {
        var isNew = !folder.HasSeenPurge(through);
        if (isNew) folder.DeleteAllBut(file.Path);
        if (Dropped.Any(dropped => dropped.IsOpen))
            throw new IOException(
                "A connection still has a former file open. Close the contexts that stay open, or restart "
                + "this instance");

        if (file.PurgedThrough < through) file.Purge(through, plan.Disk);
        if (isNew) folder.RecordPurge(through);
        progress.OnPurged(through);
    }
}
