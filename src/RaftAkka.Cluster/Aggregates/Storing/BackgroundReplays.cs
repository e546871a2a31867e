using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Replays the long histories of one class that serve from another build's snapshot, one at a time. A replay
/// takes no ticket of the <see cref="LoadLimiter"/>, so no load waits for it. Thread-safe.
/// </summary>
/// <remarks>A waiting or failed replay keeps no state, only its id.</remarks>
internal sealed class BackgroundReplays(
    StoringServices services, SnapshotWriter snapshots, LoadLimiter loads, Func<bool> isStopping)
{
    // A replay slows down for loads and for memory, but never stops, because its state may be wrong.
    private static readonly TimeSpan PauseAfterPage = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseForMemory = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, SnapshotCheck> _checks = new(StringComparer.Ordinal);
    private readonly Queue<SnapshotCheck> _waiting = new();
    private bool _isRunning;

    /// <summary>The result of a replay whose snapshot is still being saved; null if there is none.</summary>
    public CommittedState? FindResult(string id)
    {
        lock (_gate) return (_checks.GetValueOrDefault(id)?.Result as Replaced)?.State;
    }

    /// <summary>Queues a replay, unless one is pending or has failed.</summary>
    public SnapshotCheck Request(History history, SnapshotHeader snapshot)
    {
        lock (_gate)
        {
            if (!_checks.TryGetValue(history.Id, out var check) || check.Result is Replaced
                || !CommittedState.IsSameHistory(history.Gaps, check.KnownOffset))
            {
                check = _checks[history.Id] = new(history.Id, snapshot, history.Gaps.LastOffset);
                _waiting.Enqueue(check);
            }

            check.Snapshot = snapshot;
            if (!_isRunning) services.Scheduler.Post(() => _ = RunAsync());
            _isRunning = true;
            return check;
        }
    }

    /// <summary>Call it in place of <see cref="Request"/> when a load's own replay has failed.</summary>
    public SnapshotCheck Keep(History history, SnapshotHeader snapshot, UnusableHistoryException failure)
    {
        WarnOfFailure(history.Id, snapshot.SequenceNr, failure);
        return new(history.Id, snapshot, history.Gaps.LastOffset) { Result = new Unreplayable() };
    }

    private async Task RunAsync()
    {
        while (TakeNext() is { } check)
        {
            try
            {
                await WatchAsync(check, RunOneAsync(check)).ConfigureAwait(false);
            }
            catch (OutOfMemoryException)
            {
                // Even a warning has found no memory. The other replays must still run.
            }
        }
    }

    // An Apply that hangs cannot be ended, so the next replay starts beside it.
    private async Task WatchAsync(SnapshotCheck check, Task replay)
    {
        for (var pages = -1L; pages != check.Pages;)
        {
            pages = check.Pages;
            await replay.WaitAsync(StallTimeout, services.Scheduler.Clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (replay.IsCompleted) return;
        }

        services.Warnings.Add(
            LogId.AggregateSnapshotProblem,
            $"The background replay of the {services.Type.Describe(check.Id)} has applied no page of events "
            + "for a minute. That aggregate serves from another build's snapshot until the replay ends. The "
            + "other replays go on.");
    }

    private async Task RunOneAsync(SnapshotCheck check)
    {
        try
        {
            await CheckAsync(check).ConfigureAwait(false);
        }
        finally
        {
            // The next call of an aggregate without a result loads it again, which requests another replay.
            if (check.Result is Pending) check.Result = new Replaced(State: null);
            lock (_gate)
                if (check.Result is Replaced && _checks.GetValueOrDefault(check.Id) == check)
                    _checks.Remove(check.Id);
        }
    }

    private SnapshotCheck? TakeNext()
    {
        lock (_gate)
        {
            _isRunning = _waiting.Count > 0 && !isStopping();
            return _isRunning ? _waiting.Dequeue() : null;
        }
    }

    private async Task CheckAsync(SnapshotCheck check)
    {
        try
        {
            if (loads.IsShortOfMemory) await PauseAsync(PauseForMemory).ConfigureAwait(false);
            if (await ReplayAsync(check).ConfigureAwait(false) is not { } state) return;

            check.Result = new Replaced(state);
            await snapshots.SaveNowAsync(check.Id, state).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            if (isStopping()) return;

            services.Warnings.Add(
                LogId.AggregateReadFailed,
                $"The background replay of the {services.Type.Describe(check.Id)} has failed with "
                + $"{e.GetType().Name}: {Outcome.ReasonOf(e)} Its next call starts another one.");
            await PauseAsync(PauseAfterFailure).ConfigureAwait(false);
        }
    }

    private async Task<CommittedState?> ReplayAsync(SnapshotCheck check)
    {
        var history = await History.OpenAsync(services, check.Id, () => AfterPageAsync(check))
            .ConfigureAwait(false);
        var found = await history.FindSnapshotAsync().ConfigureAwait(false);

        // After a move, the new home may have saved its own snapshot, which this build must not replace.
        SnapshotHeader served;
        lock (_gate) served = check.Snapshot;
        if (found.Header != served || served.SequenceNr > history.Highest) return null;

        var snapshot = await history.ReadSnapshotAsync(served, found.LastBytes).ConfigureAwait(false);
        var number = snapshot.SequenceNr;
        try
        {
            var (value, after) = await history.FindStartAsync().ConfigureAwait(false);
            value = await history.ReplayAsync(value, after, to: number).ConfigureAwait(false);
            await services.Scheduler.Switch();
            var stored = snapshot.ReadState(services);
            var member = services.Codec.Payloads.TypedValues!.DifferenceOf(value, stored);
            value = await history.ReplayAsync(value, after: number, history.Highest).ConfigureAwait(false);
            await history.RequireUnchangedAsync(snapshotNr: 0).ConfigureAwait(false);
            if (member is not null) WarnOfDifference(check.Id, number, member);
            return history.StateOf(value, new SnapshotMark(history.Highest, number, NextSave: default));
        }
        catch (UnusableHistoryException e) when (!e.IsOfConstructor && !isStopping())
        {
            await history.RequireUnchangedAsync(snapshotNr: 0).ConfigureAwait(false);
            WarnOfFailure(check.Id, number, e);
            check.Result = new Unreplayable();
            return null;
        }
    }

    private void WarnOfFailure(string id, long snapshotNr, UnusableHistoryException failure) =>
        services.Warnings.Add(
            LogId.AggregateSnapshotProblem,
            $"The {services.Type.Describe(id)} keeps snapshot {snapshotNr} of another build, because this "
            + $"build cannot replay its events. {failure.Fact} A change of Apply only covers later events, "
            + "until a release reads and applies them all.",
            failure.InnerException);

    private void WarnOfDifference(string id, long snapshotNr, string member) => services.Warnings.Add(
        LogId.AggregateStateReplaced,
        $"The {services.Type.Describe(id)} has served from snapshot {snapshotNr} of another build, which "
        + $"differs from the replay of its events in {member}. The replay counts from now on, but earlier "
        + "answers and decisions stay. Raise StateVersion in a release that changes the state of old events, "
        + "so that long histories are replayed before they serve.");

    private Task AfterPageAsync(SnapshotCheck check)
    {
        check.Pages++;
        return loads.HasLoads || loads.IsShortOfMemory ? PauseAsync(PauseAfterPage) : Task.CompletedTask;
    }

    private Task PauseAsync(TimeSpan pause) => Task.Delay(pause, services.Scheduler.Clock);
}
