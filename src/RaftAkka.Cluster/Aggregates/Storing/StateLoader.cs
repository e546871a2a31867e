using System.Collections.Concurrent;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>The result of a load.</summary>
/// <param name="State">A state that was current in the journal at some point.</param>
/// <param name="IsConfirmed">Whether it has all events that were stored before the load began.</param>
/// <param name="IsLocal">Whether all its events are from the local replica.</param>
internal readonly record struct LoadedState(CommittedState State, bool IsConfirmed, bool IsLocal);

/// <summary>Computes states, and chooses where each begins: at a snapshot, or at the first event.</summary>
internal sealed class StateLoader(StoringServices services)
{
    private const int UnreplayableMax = 1024;

    // The ids whose local replay has failed. Without this set, each further call would replay twice.
    private readonly ConcurrentDictionary<string, bool> _unreplayable = new(StringComparer.Ordinal);

    private AggregateType Type => services.Type;

    /// <summary>Loads through the leader.</summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">
    /// The load limiter's ticket. Only an id with events waits for it. This call disposes it.
    /// </param>
    /// <param name="earlier">The outdated state that this instance has; null if it has none.</param>
    /// <returns>A state that was current in the journal at some point during the call.</returns>
    /// <exception cref="UnusableHistoryException">An event is deleted, unreadable or not applied.</exception>
    /// <exception cref="Exception">The journal has failed, or has changed under the load.</exception>
    public async Task<CommittedState> LoadAsync(
        string id, LoadLimiter.Ticket ticket, CommittedState? earlier = null)
    {
        var history = await History.OpenAsync(services, id, ticket.ContinueAsync).ConfigureAwait(false);
        CommittedState state;
        try
        {
            RequireId(id);
            if (history.IsEmpty) return await ReplayAllAsync(history).ConfigureAwait(false);

            using (ticket)
            {
                var found = await FindSnapshotAsync(history, ticket, isCopy: false).ConfigureAwait(false);
                state = await ComputeAsync(history, found, earlier).ConfigureAwait(false);
            }
        }
        catch (UnusableHistoryException e)
        {
            await history.RequireUnchangedAsync(snapshotNr: 0).ConfigureAwait(false);
            services.Warnings.Add(
                LogId.AggregateNotLoaded, $"The {Type.Describe(id)} cannot be loaded. {e.Message}",
                e.InnerException);
            throw;
        }

        await history.RequireUnchangedAsync(state.Snapshot.SequenceNr).ConfigureAwait(false);
        if (!state.IsUnconfirmed) _unreplayable.TryRemove(id, out _);
        return state;
    }

    /// <summary>
    /// Loads the state from the local replica, on the aggregate's home. The replica may be stale, so errors
    /// return null, and only <see cref="LoadAsync"/> reports them.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">
    /// The load limiter's ticket. The caller may reuse it for <see cref="LoadAsync"/>.
    /// </param>
    /// <param name="mustBeCurrent">False if a later write or journal read will detect a stale state.</param>
    /// <returns>Null if the state must be loaded from the leader.</returns>
    public async ValueTask<LoadedState?> TryLoadLocalAsync(
        string id, LoadLimiter.Ticket ticket, bool mustBeCurrent)
    {
        if (_unreplayable.ContainsKey(id)) return null;

        try
        {
            Type.RequireId(id);
            var history = await History.TryOpenLocalAsync(services, id, ticket.ContinueAsync, mustBeCurrent)
                .ConfigureAwait(false);
            if (history is null) return null;

            var loaded = await TryComputeAsync(history, ticket, copyBytesMax: null).ConfigureAwait(false);
            if (loaded is not null) await history.RequireUnchangedAsync(snapshotNr: 0).ConfigureAwait(false);
            return loaded;
        }
        catch (Exception e)
        {
            if (_unreplayable.Count >= UnreplayableMax) _unreplayable.Clear();
            if (e is UnusableHistoryException) _unreplayable[id] = true;
            return null;
        }
    }

    /// <summary>
    /// Loads a state for queries on an instance other than the aggregate's home. It replays only a short
    /// history. The caller must detect an erase or a data loss during the load.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">
    /// The load limiter's ticket. Only an id with events waits for it. This call disposes it.
    /// </param>
    /// <param name="snapshotBytesMax">A snapshot that is known to be larger is not read.</param>
    /// <returns>Null if the home must answer.</returns>
    public async Task<LoadedState?> TryLoadCopyAsync(
        string id, LoadLimiter.Ticket ticket, long snapshotBytesMax)
    {
        var history =
            await History.TryOpenLocalAsync(services, id, ticket.ContinueAsync, mustBeCurrent: true)
                .ConfigureAwait(false)
            ?? await History.OpenAsync(services, id, ticket.ContinueAsync).ConfigureAwait(false);
        return await TryComputeAsync(history, ticket, snapshotBytesMax).ConfigureAwait(false);
    }

    /// <summary>Where the replay to an earlier version begins.</summary>
    /// <returns>That state, and the number up to which events are deleted.</returns>
    public async Task<(ReplayStart Start, long DeletedTo)> FindStartAsync(History history, long version)
    {
        var found = await history.FindSnapshotAsync(to: version).ConfigureAwait(false);
        var page = found.Events ?? await history.ReadPageAsync(after: version).ConfigureAwait(false);
        if (found.Header is not { } header)
            return (new(await history.NewInitialStateAsync().ConfigureAwait(false), 0), page.DeletedTo);

        // As in a load, a snapshot computed by different code is only used if the events before it are
        // deleted.
        var snapshot = await history.ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false);
        var isNeeded = page.DeletedTo > 0;
        if ((isNeeded || snapshot.Stamp == services.Stamp)
            && ReadState(history.Id, snapshot, isNeeded) is { } value)
            return (new(value, header.SequenceNr), page.DeletedTo);

        var isUnjudged = snapshot.AwaitsVerdict
            && (await history.FindSnapshotAsync().ConfigureAwait(false)).Header == header;
        var start = isUnjudged
            ? new SnapshotTakeover(services, history, snapshot).RunAsync()
            : history.FindStartAsync(to: version);
        return (await start.ConfigureAwait(false), page.DeletedTo);
    }

    // Calls are checked earlier, but an actor or another release can leave a message for any id.
    private void RequireId(string id)
    {
        try
        {
            Type.RequireId(id);
        }
        catch (ArgumentException e)
        {
            throw new UnusableHistoryException(e.Message, "Its messages stay pending.", cause: null);
        }
    }

    // Protects snapshot 0 from deletion, because a 0.8.0 server does not report a snapshot that precedes the
    // first event.
    private static SnapshotMark MarkWithoutSnapshot => new(0, ReplaceableFrom: 1, NextSave: default);

    // Never delete an actor's snapshot, or a snapshot with another label that covers deleted events.
    private SnapshotMark MarkBefore(StoredSnapshot snapshot, bool isNeeded)
    {
        var label = snapshot.Stamp.Label;
        var isReplaceable = label == Type.Label || (label != SnapshotLabel.None && !isNeeded);
        return new SnapshotMark(0, snapshot.SequenceNr + (isReplaceable ? 0 : 1), NextSave: default);
    }

    // Starts from a snapshot computed by this release's code, or replays all events. Returns null for any
    // other starting point, because that would need a verdict or a warning.
    private async ValueTask<LoadedState?> TryComputeAsync(
        History history, LoadLimiter.Ticket ticket, long? copyBytesMax)
    {
        if (history.IsEmpty) return ResultOf(await ReplayAllAsync(history).ConfigureAwait(false));

        var isCopy = copyBytesMax is not null;
        using (ticket)
        {
            var found = await FindSnapshotAsync(history, ticket, isCopy).ConfigureAwait(false);
            if (await FindStartAsync(found).ConfigureAwait(false) is not var ((start, after), mark)
                || after > history.Highest)
                return null;

            var first = after == (found.Header?.SequenceNr ?? 0) ? found.Events : null;
            var bytesMax = isCopy ? StoringServices.CopyReplayBytesMax : long.MaxValue;
            return await history.TryReplayAsync(start, after, history.Highest, first, bytesMax)
                .ConfigureAwait(false) is { } value
                ? ResultOf(history.StateOf(value, mark))
                : null;
        }

        LoadedState ResultOf(CommittedState state) => new(
            state, history.Replica?.IsConfirmed ?? true, IsLocal: history.Replica?.HasAskedLeader == false);

        async ValueTask<(ReplayStart, SnapshotMark)?> FindStartAsync(FoundSnapshot found)
        {
            var mayReplay = !isCopy || services.IsShort(history.Count);
            if (found.Header is not { SequenceNr: var number } header)
            {
                if (!mayReplay) return null;

                var initial = await history.NewInitialStateAsync().ConfigureAwait(false);
                return (new(initial, After: 0), MarkWithoutSnapshot);
            }

            if (header.Chunks * JournalLimits.ChunkBytesMax > copyBytesMax) return null;

            // The snapshot is ahead of the last event. Only a home's load through the leader can confirm that
            // no event was stored since.
            if (number > history.Highest && history.Replica is not null) return null;

            var snapshot = await history.ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false);
            var mark = MarkBefore(snapshot, isNeeded: false);
            if (snapshot.Stamp == services.Stamp && number <= history.Highest)
                return (new(snapshot.ReadState(services), number), mark with { SequenceNr = number });
            if (!mayReplay || snapshot.AwaitsVerdict) return null;

            // A snapshot without a code hash is used if its replay fails. Only a load through the leader may
            // decide that.
            if (!isCopy && snapshot.Stamp == services.Stamp with { Code = CodeId.None }) return null;

            // Different code saved this snapshot after this instance started. It may still run, and would
            // replace ours, so this copy saves none.
            if (isCopy && header.Ticks > services.Started.UtcTicks)
                mark = mark with { NextSave = TimeSpan.MaxValue };

            var page = found.Events ?? await history.ReadPageAsync(number).ConfigureAwait(false);
            return page.DeletedTo == 0 ? (await history.FindStartAsync().ConfigureAwait(false), mark) : null;
        }
    }

    // The id has no snapshot.
    private static async Task<CommittedState> ReplayAllAsync(History history, Page? first = null)
    {
        var initial = await history.NewInitialStateAsync().ConfigureAwait(false);
        var value = await history.ReplayAsync(initial, 0, history.Highest, first).ConfigureAwait(false);
        return history.StateOf(value, MarkWithoutSnapshot);
    }

    private async Task<CommittedState> ReplayInPlaceOfAsync(
        History history, StoredSnapshot snapshot, SnapshotMark mark)
    {
        var takeover = snapshot.AwaitsVerdict ? new SnapshotTakeover(services, history, snapshot) : null;
        var (start, after) = await (takeover?.RunAsync() ?? history.FindStartAsync()).ConfigureAwait(false);
        var value = await history.ReplayAsync(start, after, history.Highest).ConfigureAwait(false);
        if (takeover is { IsUndecided: true }) mark = mark with { ReplaceableFrom = long.MaxValue };

        // If the snapshot is ahead of the last event, the load must confirm that no event was stored since.
        return history.StateOf(value, after > history.Highest ? mark with { SequenceNr = after } : mark);
    }

    // Only the first read shows whether a load is long. Thousands of long loads may be waiting, so to save
    // memory, a long load discards that read's result before it queues again.
    private async Task<FoundSnapshot> FindSnapshotAsync(
        History history, LoadLimiter.Ticket ticket, bool isCopy)
    {
        var (weight, events) = (0, 0L);
        await WaitAsync().ConfigureAwait(false);
        if (await TryFindAsync().ConfigureAwait(false) is { } first) return first;

        await WaitAsync().ConfigureAwait(false);
        return await history.FindSnapshotAsync().ConfigureAwait(false);

        Task WaitAsync()
        {
            var start = ticket.WaitAsync(weight, events);
            if (!start.IsCompleted) history.Replica?.DropNewest();
            return start;
        }

        // The stamp of a chunked snapshot is not in this result, so assume that all events may be needed.
        async Task<FoundSnapshot?> TryFindAsync()
        {
            var found = await history.FindSnapshotAsync().ConfigureAwait(false);
            var header = found.Header ?? default;
            var isOwn = found.Header is { Chunks: 0 }
                && SnapshotStamp.Of(found.LastBytes.Span) == services.Stamp;
            if (isCopy && !isOwn && header.Chunks == 0 && !services.IsShort(history.Count))
                return found;   // A copy gives up at once.

            var serves = isOwn || found.Header is null || (!isCopy && found.Events?.DeletedTo > 0);
            events = history.Count - (serves ? history.Numbering.CountTo(header.SequenceNr) : 0);
            weight = LoadLimiter.WeightOfLongLoad(header.Chunks * JournalLimits.ChunkBytesMax);
            var isWhole = serves && found.Events?.Reached >= history.Highest;
            return isWhole || ticket.TryBecomeLong(weight, events) ? found : null;
        }
    }

    private async Task<CommittedState> ComputeAsync(
        History history, FoundSnapshot found, CommittedState? earlier)
    {
        var page = found.Events
            ?? await history.ReadPageAsync(found.Header?.SequenceNr ?? 0).ConfigureAwait(false);
        if (found.Header is not { SequenceNr: var number } header)
            return await ReplayAllAsync(history, page).ConfigureAwait(false);

        var snapshot = await history.ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false);
        var (label, isNeeded) = (snapshot.Stamp.Label, page.DeletedTo > 0);
        if (label == Type.Label && !isNeeded && snapshot.Stamp.Code != services.Code)
            return await ComputeAfterOtherCodeAsync(history, snapshot, page, earlier).ConfigureAwait(false);

        var mark = MarkBefore(snapshot, isNeeded);
        if ((label != Type.Label && !isNeeded) || ReadState(history.Id, snapshot, isNeeded) is not { } value)
            return await ReplayInPlaceOfAsync(history, snapshot, mark).ConfigureAwait(false);

        if (label != Type.Label)
            services.Warnings.Add(
                LogId.AggregateSnapshotProblem,
                $"The {Type.Describe(history.Id)} begins with snapshot {number}, because earlier events are "
                + "deleted. That snapshot is not marked as one of this state and StateVersion, so a new "
                + "member or a change of Apply only covers later events.");
        value = await history.ReplayAsync(value, number, history.Highest, page).ConfigureAwait(false);
        return history.StateOf(value, mark with { SequenceNr = number });
    }

    // The snapshot has this state's members and version, but was computed by different code.
    private async Task<CommittedState> ComputeAfterOtherCodeAsync(
        History history, StoredSnapshot snapshot, Page page, CommittedState? earlier)
    {
        // Two releases that run the same aggregate overwrite each other's snapshots, so replay from the state
        // that this process last had in memory.
        var number = snapshot.SequenceNr;
        if (earlier is { IsUnconfirmed: false } own && history.Continues(own))
            return history.StateOf(
                await history.ReplayAsync(own.Value, own.Highest, history.Highest).ConfigureAwait(false),
                own.Snapshot with { ReplaceableFrom = number });

        // A snapshot beyond the last event has usually just been saved by another instance, so the load must
        // start again.
        if (number > history.Highest) await history.RequireUnchangedAsync(number).ConfigureAwait(false);

        var mark = MarkBefore(snapshot, isNeeded: false);
        try
        {
            return await ReplayInPlaceOfAsync(history, snapshot, mark).ConfigureAwait(false);
        }
        catch (UnusableHistoryException e)
            when (e.IsOfKeptState || (!e.IsOfConstructor && snapshot.Stamp.Code == CodeId.None))
        {
            // Fall back to the snapshot. If it has no code hash, nothing proves it wrong, and earlier
            // releases used it. If the kept state is unreadable, it is all that remains of the early history.
            await services.Scheduler.Switch();
            if (ReadState(history.Id, snapshot, isNeeded: false) is not { } value) throw;

            value = await history.ReplayAsync(value, number, history.Highest, page).ConfigureAwait(false);
            services.Warnings.Add(
                LogId.AggregateSnapshotProblem,
                $"The {Type.Describe(history.Id)} keeps snapshot {number} of an earlier release, because "
                + $"this one cannot replay its events. {e.Fact} A change of Apply only covers later events, "
                + "until a release reads and applies them all.",
                e.InnerException);
            return history.StateOf(value, mark with { SequenceNr = number }) with { IsUnconfirmed = true };
        }
    }

    /// <returns>Null if the snapshot is unreadable, and the events can take its place.</returns>
    private object? ReadState(string id, StoredSnapshot snapshot, bool isNeeded)
    {
        try
        {
            return snapshot.Stamp.Label == Type.Label
                ? snapshot.ReadState(services)
                : snapshot.ReadActorsState(services);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            var fact = $"cannot read snapshot {snapshot.SequenceNr}: {Outcome.ReasonOf(e)}";
            if (isNeeded)
                throw new UnusableHistoryException(
                    $"Its first events are deleted, and it {fact}", "Deploy a state that reads it.", e);
            services.Warnings.Add(
                LogId.AggregateSnapshotProblem, $"The {Type.Describe(id)} replays all events, as it {fact}");
            return null;
        }
    }
}
