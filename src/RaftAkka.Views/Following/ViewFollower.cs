using Akka.Event;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Telemetry;
using RaftAkka.Views.Files;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views.Following;

/// <summary>
/// Applies the journal's events to one file, for as long as the file is valid. Each page of events comes from
/// a query to the servers, which also validates the file's position. A long poll only signals when to read.
/// </summary>
internal sealed class ViewFollower(
    ViewPlan plan, FolderCleaner cleaner, ViewFile file, ViewGate gate, ViewProgress progress,
    ViewSkips skips)
{
    // An idle view reads this often, because an erasure or a purge does not end a long poll.
    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(1);

    // How long waiting queries get to open a file before it is discarded because of an erasure.
    private static readonly TimeSpan LastQueriesTime = TimeSpan.FromSeconds(1);

    private readonly ViewBatches _batches = new(plan, file, progress, new JournalSource(plan, file, skips));
    private readonly FileBounds _bounds = new(file, plan.Disk);
    private long _reached = file.Position.Offset;
    private Task _poll = Task.CompletedTask;
    private bool _isChecked;

    /// <summary>
    /// Called for each page that confirms that the journal retains the events this file needs.
    /// </summary>
    public required Action OnValidPage { get; init; }

    /// <summary>Called after each page has been applied to the file.</summary>
    public required Action OnProgress { get; init; }

    /// <summary>
    /// Whether the previous file was discarded because of an erasure. If so, this build first serves the
    /// queries that began before the next erasure. Otherwise frequent erasures could keep every build from
    /// finishing.
    /// </summary>
    public required bool FollowsErase { get; init; }

    /// <summary>Whether the file is invalid because the handler cannot erase.</summary>
    public bool HasMetErase { get; private set; }

    /// <summary>The file has all events up to this offset.</summary>
    public long Reached
    {
        get => _reached;
        init => _reached = Math.Max(_reached, value);
    }

    /// <inheritdoc cref="FolderCleaner.Successor"/>
    public ViewFile? Successor => cleaner.Successor;

    /// <summary>Follows the journal. After an exception, call it again to continue.</summary>
    /// <returns>Why the file is invalid; null if the view should move to a copy of it.</returns>
    public async Task<string?> RunAsync(CancellationToken stop)
    {
        try
        {
            while (true)
            {
                if (Successor is not null) return null;
                if (!File.Exists(file.Path)) return "it is gone";
                if (gate.IsDamaged) return "a query has found it damaged";
                if (_batches.Fault is { } violation) return violation;
                if (_bounds.NeedsCopy)
                {
                    _bounds.NeedsCopy = false;
                    return null;
                }

                var page = await ReadAsync(stop).ConfigureAwait(false);
                if (FaultOf(page) is { } fault) return fault;
                if (page.SkipRevision != skips.Revision)
                {
                    var loading = skips.LoadAsync(page.SkipRevision, _reached, stop);
                    if (await loading.ConfigureAwait(false) is { } conflict) return conflict;

                    continue;
                }

                if (await skips.TryDecideAsync(_reached, stop).ConfigureAwait(false)) continue;

                var items = Page.ReadItems(page.Items)
                    .Select(item => new PendingEvent(item.Position, item.Bytes))
                    .Where(item => !skips.Covers(item)).ToArray();
                var erase = plan.CanErase
                    ? -1
                    : Array.FindIndex(items, item => RowWriter.MustErase(plan, file, item));
                if (erase >= 0)
                {
                    HasMetErase = file.IsBuilt || !FollowsErase
                        || await EndBuildAsync(items[..erase], items[erase], stop).ConfigureAwait(false);
                    if (HasMetErase) return "an id was erased, and its handler is no IErasingViewHandler";

                    continue;
                }

                _isChecked = true;
                OnValidPage();
                gate.AfterRead(page.LastOffset);
                if (!await TakeAsync(items, stop).ConfigureAwait(false)) continue;

                Reach(page.Reached);
                await cleaner.RunAsync(page.PurgeThrough, _reached, stop).ConfigureAwait(false);
                if (!_batches.IsStuck) progress.SetFailure(cleaner.Failure);
                OnProgress();
                if (Successor is not null) return null;
                if (items.Length == 0 && _reached == page.LastOffset)
                    await AwaitNewsAsync(stop).ConfigureAwait(false);
            }
        }
        finally
        {
            await _batches.RetireAsync().ConfigureAwait(false);
            await cleaner.EndRewriteAsync().ConfigureAwait(false);
        }
    }

    private async Task<ViewPage> ReadAsync(CancellationToken stop)
    {
        gate.BeforeRead();
        progress.OnAsking();
        var read = plan.ReadAsync(file.Position, _reached, stop);

        // If the journal does not answer, let stale reads use the file although it has not been validated.
        if (!_isChecked && file.IsBuilt)
        {
            await plan.EndsWithinAsync(read, ViewProgress.AnswerTimeout, stop).ConfigureAwait(false);
            if (!read.IsCompletedSuccessfully) gate.Open(file.Shared, reached: -1);
        }

        var page = await read.ConfigureAwait(false);
        progress.OnAnswer(page.LastOffset);
        return page;
    }

    private static string? FaultOf(ViewPage page) => page.Verdict switch
    {
        FileVerdict.OtherToken =>
            "it is of another journal, or from before a restore, a forced recovery, an import or the "
            + "view's removal",
        FileVerdict.OtherEvents => "it has events that the journal does not have",
        FileVerdict.MissedErase => "it has missed an erase that is purged now",
        _ => null,
    };

    private async Task<bool> TakeAsync(ArraySegment<PendingEvent> items, CancellationToken stop)
    {
        // Open a built file for stale reads first, so that they work even if the first event fails.
        if (file.IsBuilt) gate.Open(file.Shared, _reached);
        while (items.Count > 0)
        {
            var isCopied = cleaner.Copying is { IsCompleted: false };
            await _bounds.ApplyAsync(isCopied).ConfigureAwait(false);
            if (_bounds.NeedsCopy) return false;

            var count = await _batches.TakeAsync(items, stop).ConfigureAwait(false);
            if (count == 0) return false;

            Reach(items[count - 1].Offset);
            items = items[count..];
        }

        return true;
    }

    // Finishes the build just before an erasure, to serve the waiting queries. Such a query may see only some
    // events of an id that was erased while it waited.
    private async Task<bool> EndBuildAsync(PendingEvent[] items, PendingEvent erase, CancellationToken stop)
    {
        if (!await TakeAsync(items, stop).ConfigureAwait(false)) return false;

        progress.OnAnswer(lastOffset: erase.Offset - 1);
        Reach(erase.Offset - 1);
        await plan.DelayAsync(LastQueriesTime, stop).ConfigureAwait(false);
        return true;
    }

    private void Reach(long offset)
    {
        _reached = offset;
        _batches.OnReached(offset);
        if (!file.IsBuilt && offset >= progress.LastOffset)
        {
            foreach (var (table, count) in file.Orphans.Remove())
                plan.Log.Warning(
                    LogId.ViewRowsOrphaned,
                    "The view {0} has {1} rows in {2} whose parent row is missing, perhaps after an erase. "
                    + "It has deleted them, or cleared their optional foreign key.",
                    plan.Name, count, table);
            file.MarkBuilt();
            plan.Log.Info("The view {0} is built, up to offset {1}.", plan.Name, offset);
        }

        if (!_batches.IsStuck) progress.SetFailure(cleaner.Failure);
        progress.OnReached(offset);
        if (file.IsBuilt) gate.Open(file.Shared, offset);
    }

    private Task<bool> AwaitNewsAsync(CancellationToken stop)
    {
        if (_poll.IsCompleted) _poll = PollAsync(stop);
        var news = Task.WhenAny(_poll, gate.Wanted, cleaner.Copying ?? _poll);
        return plan.EndsWithinAsync(news, LookInterval, stop);
    }

    private async Task PollAsync(CancellationToken stop)
    {
        try
        {
            var poll = new PollPage(plan.Selection.Source, plan.Selection.Tag, _reached);
            await plan.Journal().PollAsync(poll, stop).ConfigureAwait(false);
        }
        catch (Exception)
        {
            // Ignore the error: the next read fails for the same reason, and reports it.
            await plan.DelayAsync(LookInterval, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
