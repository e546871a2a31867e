using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Handling;
using RaftAkka.Telemetry;
using RaftAkka.Typed;
using RaftAkka.Views.Files;
using RaftAkka.Views.Reading;

namespace RaftAkka.Views.Following;

/// <summary>
/// Maintains a valid file for one view: locks its folder, opens or creates the file, and replaces an invalid
/// one. The file stays open through all other errors, so stale reads keep working during a journal outage.
/// </summary>
internal sealed class ViewRunner(ViewPlan plan, ViewGate gate, ViewProgress progress)
{
    // A query cuts a back-off short, but not below this time, so that a failing view does not retry nonstop.
    private static readonly TimeSpan PauseForQueries = TimeSpan.FromSeconds(1);

    private readonly CopyReporter _reporter = new(plan, progress);
    private readonly TaskCompletionSource _allowsDeletes =
        new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<SharedFile> _dropped = [];
    private ViewFile? _file;
    private ViewFollower? _follower;

    // Why the next file is a new one; null while the view may still reuse a file of its folder.
    private string? _buildReason;
    private bool _followsErase;
    private int _errors;

    /// <summary>
    /// Completes once the journal is known to retain the view's events, or has rejected the view. It is
    /// canceled if the view stops before that.
    /// </summary>
    public Task AllowsDeletes => _allowsDeletes.Task;

    /// <summary>This copy's id in the journal; null while this process does not own the folder.</summary>
    public byte[]? CopyId => _reporter.Folder?.CopyId;

    /// <summary>Runs until the token is canceled, then releases the folder and completes normally.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var culture = InvariantScope.Enter();
        var reporting = _reporter.RunAsync(stop);
        await KeepFileAsync(stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _allowsDeletes.TrySetCanceled(stop);
        gate.End();
        _file?.Dispose();
        _reporter.Folder?.Dispose();
        _ = reporting.ContinueWith(
            static unused => unused.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted,
            TaskScheduler.Default);
    }

    private async Task KeepFileAsync(CancellationToken stop)
    {
        while (true)
        {
            try
            {
                _follower ??= await StartFileAsync(stop).ConfigureAwait(false);
                if (await _follower.RunAsync(stop).ConfigureAwait(false) is not { } fault)
                {
                    await ViewThreads.RunLongAsync(ContinueInCopy).ConfigureAwait(false);
                    continue;
                }

                _followsErase = _follower.HasMetErase;
                Discard(fault);
            }
            catch (ReleaseRefusedException e)
            {
                progress.OnAnswer(progress.LastOffset);
                progress.OnStopped(e.Message);
                await plan.Release!.Admitted.WaitAsync(stop).ConfigureAwait(false);
            }
            catch (Exception e) when (!stop.IsCancellationRequested)
            {
                if (SqliteText.IsDamage(e)) Discard(e.GetBaseException().Message);
                else OnError(plan.Interceptors.Name(e));
            }

            await BackOffAsync(plan.Limits.Backoff(++_errors), stop).ConfigureAwait(false);
        }
    }

    private async Task BackOffAsync(TimeSpan time, CancellationToken stop)
    {
        var pause = time < PauseForQueries ? time : PauseForQueries;
        await plan.DelayAsync(pause, stop).ConfigureAwait(false);
        await plan.EndsWithinAsync(gate.Wanted, time - pause, stop).ConfigureAwait(false);

        // The next attempt serves the queries that are waiting now, so only newer ones cut the next back-off
        // short.
        gate.BeforeRead();
    }

    private async Task<ViewFollower> StartFileAsync(CancellationToken stop)
    {
        if (_reporter.Folder is { IsIntact: false } lost)
        {
            _reporter.Folder = null;
            lost.Dispose();
        }

        var folder = _reporter.Folder ??= new ViewFolder(plan.Folder);
        await ViewThreads.RunLongAsync(() => _file = TryOpen(folder, stop)).ConfigureAwait(false);
        _file ??= await CreateAsync(folder, stop).ConfigureAwait(false);
        progress.Restart(_file.Position.Offset);
        return Follow(folder, _file);
    }

    // Open readers finish on the old file. The next follower deletes that file and its write-ahead log.
    private void ContinueInCopy()
    {
        var folder = _reporter.Folder!;
        var copy = _follower!.Successor ?? _file!.CopyTo(folder.NewFile(plan.Layout), plan.Contexts);
        DropFile();
        _file = copy;
        _follower = Follow(folder, copy, _follower.Reached);
        gate.Open(copy.Shared, reached: -1);
    }

    private void DropFile()
    {
        gate.Close();
        _file?.Dispose();
        if (_file is not null) _dropped.Add(_file.Shared);
        _dropped.RemoveAll(dropped => !dropped.IsOpen);
        _file = null;
    }

    private ViewFollower Follow(ViewFolder folder, ViewFile file, long reached = 0)
    {
        var skips = new ViewSkips(plan, file, progress);
        var cleaner = new FolderCleaner(plan, folder, file, progress, skips) { Dropped = _dropped };
        return new ViewFollower(plan, cleaner, file, gate, progress, skips)
        {
            OnValidPage = () => _allowsDeletes.TrySetResult(),
            OnProgress = () => _errors = 0,
            FollowsErase = _followsErase,
            Reached = reached,
        };
    }

    private ViewFile? TryOpen(ViewFolder folder, CancellationToken stop)
    {
        if (_buildReason is not null) return null;

        try
        {
            return folder.FindFiles(plan.Layout)
                .Select(path => ViewFile.Open(path, plan.Layout.Fingerprint, plan.Contexts))
                .Select(file => WithIndexes(file, stop))
                .FirstOrDefault(file => file is not null);
        }
        catch (InvalidDataException e)
        {
            Discard(e.Message);
            return null;
        }
    }

    // Updates the file's indexes to match the model. If that fails, closes the file and returns null.
    private ViewFile? WithIndexes(ViewFile file, CancellationToken stop)
    {
        var isKept = false;
        try
        {
            var obstacle = file.ChangeIndexes(plan.Layout.Indexes, plan.Disk, Announce, stop)?.TrimEnd('.');
            isKept = obstacle is null;
            if (isKept) return file;

            plan.Log.Warning(
                LogId.ViewRebuilt, "The view {0} cannot continue {1}: {2}.", plan.Name, file.Path, obstacle);
            _buildReason = $"it cannot continue its file: {obstacle}";
            return null;
        }
        finally
        {
            if (!isKept) file.Dispose();
        }

        void Announce(string names) =>
            plan.Log.Info("The view {0} changes the indexes {1}.", plan.Name, names);
    }

    private async Task<ViewFile> CreateAsync(ViewFolder folder, CancellationToken stop)
    {
        _buildReason ??= folder.ExplainMissingFile(plan.Layout);
        folder.Delete(plan.Layout);
        progress.OnAsking();
        await plan.Journal().PassAsync(plan.Release, stop).ConfigureAwait(false);
        var hold = await ViewRegistration.RegisterAsync(plan, stop).ConfigureAwait(false);
        progress.OnAnswer(lastOffset: 0);

        // Report this copy to the journal before it has any rows, so that a purge waits for it.
        progress.OnPurged(through: 0);
        await _reporter.SendAsync(stop).ConfigureAwait(false);

        // Let the waiting queries wait only for the build's starting offset, so later erasures cannot delay
        // them.
        gate.BeforeRead();
        var start = await ViewRegistration.BeginAsync(plan, hold, stop).ConfigureAwait(false);
        gate.AfterRead(start.BegunAt);
        _allowsDeletes.TrySetResult();
        progress.OnAnswer(start.BegunAt);

        // The application's context must not run on the thread of the journal's client.
        await plan.LeaveThread();
        stop.ThrowIfCancellationRequested();
        folder.RecordBuild(plan.Layout);
        var file =
            ViewFile.Create(folder.NewFile(plan.Layout), plan.Layout.Fingerprint, start, plan.Contexts);
        plan.Log.Info(
            "The view {0} builds {1}, up to offset {2}, because {3}.",
            plan.Name, file.Path, start.BegunAt, _buildReason);
        progress.SetFailure(null);
        return file;
    }

    private void Discard(string fault)
    {
        var line = ProjectionText.Line(fault, bytesMax: 800).TrimEnd('.');
        plan.Log.Warning(
            LogId.ViewRebuilt, "The view {0} drops its file, and builds another: {1}.", plan.Name, line);
        DropFile();
        progress.Restart(offset: 0);
        _follower = null;
        _buildReason = $"it has dropped its file: {line}";
    }

    private void OnError(Exception error)
    {
        if (error is ViewRefusedException) _allowsDeletes.TrySetResult();

        // Reset the back-off: such a call has already waited for the client's whole timeout.
        if (error is RaftClientException { Kind: FailureKind.Unavailable }) _errors = 0;
        else progress.OnAnswer(progress.LastOffset);

        // A copy without files has no erased data, so report it as purged and let no purge wait for it.
        if (_file is null && _reporter.Folder is { HasFiles: false } && !_dropped.Exists(file => file.IsOpen))
            progress.OnPurged(long.MaxValue);
        if (progress.OnStopped($"It cannot run, and waits: {ProjectionText.Of(error)}."))
            plan.Log.Error(
                LogId.ViewCannotRun, ProjectionText.ForLog(error), "The view {0} cannot run, and waits: {1}",
                plan.Name, ProjectionText.MessageOf(error));
    }
}
