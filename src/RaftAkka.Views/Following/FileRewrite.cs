using System.Diagnostics.CodeAnalysis;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Handling;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Replaces a view's file for a purge, while the view keeps serving from that file. A background thread makes
/// a <see cref="PurgedCopy"/>, and the view's handler then applies the newer events to the copy. The view
/// applies pages of events to its file and to the copy in turn, so no two handlers run at once.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "EndAsync disposes the fields.")]
internal sealed class FileRewrite
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ViewPlan _plan;
    private readonly ViewSkips _skips;
    private readonly long _skipRevision;
    private readonly string _path;
    private ViewFile? _copy;
    private ViewBatches? _batches;
    private long _reached;
    private bool _isReleased;

    /// <param name="plan">The view.</param>
    /// <param name="source">The view's file.</param>
    /// <param name="path">A new name for its copy.</param>
    /// <param name="skips">The skips of the view's file.</param>
    /// <param name="reached">The view's file has all events and erases up to this offset.</param>
    public FileRewrite(ViewPlan plan, string source, string path, ViewSkips skips, long reached)
    {
        // No back-off in the copy: the view waits for the copy, so a back-off would delay the live file too.
        _plan = plan with { Limits = plan.Limits with { MinBackoff = TimeSpan.Zero } };
        (_skips, _skipRevision, _path, _reached) = (skips, skips.Revision, path, reached);
        Copied = ViewThreads.RunLongAsync(() =>
        {
            _copy = new PurgedCopy(plan.Contexts, plan.Disk, _stop.Token).Create(source, path, reached);
            _reached = Math.Max(_reached, _copy.Position.Offset);
        });
    }

    /// <summary>Completes when the copy exists, or has failed.</summary>
    public Task Copied { get; }

    /// <summary>Applies one page of events to the copy, once the copy exists.</summary>
    /// <param name="reached">The view's file has all events up to this offset.</param>
    /// <param name="stop">Ends the wait.</param>
    /// <returns>Whether the copy has caught up to that offset.</returns>
    /// <exception cref="IOException">The rewrite has to begin again.</exception>
    public async Task<bool> TryCatchUpAsync(long reached, CancellationToken stop)
    {
        if (!Copied.IsCompleted) return false;

        await Copied.ConfigureAwait(false);
        var page = await _plan.ReadAsync(_copy!.Position, _reached, stop).ConfigureAwait(false);
        if (page.Verdict != FileVerdict.Valid || page.SkipRevision != _skipRevision)
            throw new IOException("The view's events or skips have changed during the rewrite of its file");

        ArraySegment<PendingEvent> items = Page.ReadItems(page.Items)
            .Select(item => new PendingEvent(item.Position, item.Bytes))
            .Where(item => item.Offset <= reached && !_skips.Covers(item)).ToArray();
        _batches ??= new(_plan, _copy, new ViewProgress(_plan), new JournalSource(_plan, _copy, _skips));
        for (int count; items.Count > 0; items = items[count..])
        {
            count = await _batches.TakeAsync(items, stop).ConfigureAwait(false);
            if (_batches.IsStuck || _batches.Fault is not null)
                throw new IOException(
                    $"Its handler has failed in the rewritten file, at or after offset {items[0].Offset}");
            if (count == 0) return false;

            _batches.OnReached(_reached = items[count - 1].Offset);
        }

        _reached = Math.Min(page.Reached, reached);
        return _reached == reached;
    }

    /// <summary>Passes the copy to the caller, after it has caught up.</summary>
    public ViewFile Release()
    {
        _isReleased = true;
        return _copy!;
    }

    /// <summary>Ends the rewrite, and deletes the copy unless it is released.</summary>
    public async Task EndAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await Copied.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        if (_batches is not null) await _batches.RetireAsync().ConfigureAwait(false);
        if (_isReleased) return;

        _copy?.Dispose();
        if (File.Exists(_path)) File.Delete(_path);
    }
}
