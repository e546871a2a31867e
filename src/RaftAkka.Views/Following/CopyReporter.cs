using System.Diagnostics.CodeAnalysis;
using Akka.Event;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Views;
using RaftAkka.Views.Files;

namespace RaftAkka.Views.Following;

/// <summary>
/// Tells the journal of this copy, so that the tool lists it, a purge waits for it, and its view is not
/// removed. It also logs the progress of a build.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphore has no handle.")]
internal sealed class CopyReporter(ViewPlan plan, ViewProgress progress)
{
    // An older report must not overtake a newer one.
    private readonly SemaphoreSlim _sending = new(1);
    private SharedIdCheck? _check;
    private byte[]? _introduced;

    /// <summary>Null while this process does not own the folder.</summary>
    public ViewFolder? Folder { get; set; }

    public async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var changed = progress.Changed;
            try
            {
                await SendAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                // The view's own calls meet the same cause, and report it.
                plan.Log.Debug(e, "The view {0} could not report to the journal.", plan.Name);
            }

            var isChanged =
                await plan.EndsWithinAsync(changed, CopyReport.Interval, stop).ConfigureAwait(false);
            if (!isChanged && !progress.IsBuilt) plan.Log.Info("{0}", progress.Describe());
        }
    }

    public async Task SendAsync(CancellationToken stop)
    {
        await _sending.WaitAsync(stop).ConfigureAwait(false);
        try
        {
            if (Folder is not { } folder) return;

            if (_check?.Folder != folder) _check = new SharedIdCheck(plan, folder);
            await _check.RunAsync(progress.Report().Place, stop).ConfigureAwait(false);

            var isNew = folder.IsNew && folder.CopyId != _introduced;
            var id = plan.CopyIdNow(folder.CopyId);
            var report = new ReportCopy(plan.Key, id, progress.Report(), isNew);
            if (await plan.Journal().ExecuteAsync(report, stop).ConfigureAwait(false) is not Done) return;

            _introduced = folder.CopyId;
            _check.OnReported();
            if (id.SequenceEqual(folder.CopyId)) return;

            // In this order, the journal always knows the folder, and a start after a crash repeats the rest.
            var former = new ForgetCopy(plan.Key, folder.CopyId);
            if (await plan.Journal().ExecuteAsync(former, stop).ConfigureAwait(false) is Done or UnknownView)
                folder.Rename(id);
        }
        finally
        {
            _sending.Release();
        }
    }
}
