using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Computes states, and chooses where each begins: at a snapshot, or at the first event.</summary>
internal sealed class StateLoader(StoringServices services, BackgroundReplays replays)
{
    private AggregateType Type => services.Type;

    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">Only an id with events waits for it. This call disposes it.</param>
    /// <param name="earlier">The outdated state that this instance has; null if it has none.</param>
    /// <returns>A state that the journal has had during the call.</returns>
    /// <exception cref="UnusableHistoryException">An event is deleted, unreadable or not applied.</exception>
    /// <exception cref="Exception">The journal has failed, or has changed under the load.</exception>
    public async Task<CommittedState> LoadAsync(
        string id, LoadLimiter.Ticket ticket, CommittedState? earlier = null)
    {
        var history = await History.OpenAsync(services, id, ticket.ContinueAsync).ConfigureAwait(false);
        CommittedState state;
        try
        {
            if (history.Highest == 0) return await ReplayAllAsync(history, default).ConfigureAwait(false);

            using (ticket)
            {
                var found = await FindSnapshotAsync(history, ticket).ConfigureAwait(false);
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
        return state;
    }

    /// <summary>
    /// Loads a state for queries away from the aggregate's home: from this build's own snapshot, or from the
    /// first event of a short history. It starts no replay in the background, and warns of nothing. The
    /// caller must notice an erase or a loss during the load.
    /// </summary>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">Only an id with events waits for it. This call disposes it.</param>
    /// <param name="snapshotBytesMax">It reads no snapshot that is known to be larger.</param>
    /// <returns>Null if the id has no such beginning.</returns>
    public async Task<CommittedState?> TryLoadCopyAsync(
        string id, LoadLimiter.Ticket ticket, long snapshotBytesMax)
    {
        var history = await History.OpenAsync(services, id, ticket.ContinueAsync).ConfigureAwait(false);
        if (history.Highest == 0) return await ReplayAllAsync(history, default).ConfigureAwait(false);

        using (ticket)
        {
            var found = await FindSnapshotAsync(history, ticket).ConfigureAwait(false);
            if (found.Header is { } header && header.SequenceNr <= history.Highest)
            {
                if (header.Chunks * JournalLimits.ChunkBytesMax > snapshotBytesMax) return null;

                var snapshot = await history.ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false);
                if (snapshot.Stamp == services.Stamp)
                    return await TryReplayAsync(snapshot.ReadState(services), header.SequenceNr, found.Events)
                        .ConfigureAwait(false);
            }

            if (!services.IsShort(history.Highest)) return null;

            var initial = await history.NewInitialStateAsync().ConfigureAwait(false);
            return await TryReplayAsync(initial, after: 0, found.Header is null ? found.Events : null)
                .ConfigureAwait(false);
        }

        async Task<CommittedState?> TryReplayAsync(object start, long after, Page? first) =>
            await history.TryReplayAsync(
                    start, after, history.Highest, first, StoringServices.ShortHistoryBytesMax)
                .ConfigureAwait(false) is { } value
                ? history.StateOf(value, mark: default)
                : null;
    }

    private static async Task<CommittedState> ReplayAllAsync(
        History history, SnapshotMark mark, Page? first = null)
    {
        var initial = await history.NewInitialStateAsync().ConfigureAwait(false);
        var value = await history.ReplayAsync(initial, 0, history.Highest, first).ConfigureAwait(false);
        return history.StateOf(value, mark);
    }

    // Only the first answer shows whether a load is long. Thousands of long ones may wait, so such a load
    // drops that answer before it waits again.
    private async Task<FoundSnapshot> FindSnapshotAsync(History history, LoadLimiter.Ticket ticket)
    {
        var weight = 0;
        await ticket.WaitAsync(weight).ConfigureAwait(false);
        if (await TryFindAsync().ConfigureAwait(false) is { } first) return first;

        await ticket.WaitAsync(weight).ConfigureAwait(false);
        return await history.FindSnapshotAsync().ConfigureAwait(false);

        async Task<FoundSnapshot?> TryFindAsync()
        {
            var found = await history.FindSnapshotAsync().ConfigureAwait(false);
            var isWhole = found.Events?.Reached >= history.Highest
                && (found.Header is null || Serves(SnapshotStamp.Of(found.LastBytes.Span)));
            weight = LoadLimiter.WeightOfLongLoad((found.Header?.Chunks ?? 0) * JournalLimits.ChunkBytesMax);
            return isWhole || ticket.TryBecomeLong(weight) ? found : null;
        }

        bool Serves(SnapshotStamp stamp) =>
            stamp == services.Stamp || (stamp.Label == Type.Label && !services.IsShort(history.Highest));
    }

    private async Task<CommittedState> ComputeAsync(
        History history, FoundSnapshot found, CommittedState? earlier)
    {
        var page = found.Events
            ?? await history.ReadPageAsync(found.Header?.SequenceNr ?? 0).ConfigureAwait(false);
        if (found.Header is not { SequenceNr: var number } header)
            return await ReplayAllAsync(history, default, page).ConfigureAwait(false);

        var snapshot = await history.ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false);
        var (label, isNeeded) = (snapshot.Stamp.Label, page.DeletedTo > 0);
        if (label == Type.Label && !isNeeded && snapshot.Stamp.Build != services.Build)
            return await ComputeAfterOtherBuildAsync(history, snapshot, page, earlier).ConfigureAwait(false);

        var isReplaceable = label == Type.Label || (label != SnapshotLabel.None && !isNeeded);
        var mark = new SnapshotMark(0, isReplaceable ? number : number + 1, NextSave: default);
        if ((label != Type.Label && !isNeeded) || ReadState(history.Id, snapshot, isNeeded) is not { } value)
            return await ReplayAllAsync(history, mark).ConfigureAwait(false);

        if (label != Type.Label)
            services.Warnings.Add(
                LogId.AggregateSnapshotProblem,
                $"The {Type.Describe(history.Id)} begins with snapshot {number}, because earlier events are "
                + "deleted. That snapshot is not marked as one of this state and StateVersion, so a new "
                + "member or a change of Apply only covers later events.");
        value = await history.ReplayAsync(value, number, history.Highest, page).ConfigureAwait(false);
        return history.StateOf(value, mark with { SequenceNr = number });
    }

    // The snapshot has this state's members and version, but other code has applied its events.
    private async Task<CommittedState> ComputeAfterOtherBuildAsync(
        History history, StoredSnapshot snapshot, Page page, CommittedState? earlier)
    {
        // Two builds that share an id replace each other's snapshots, so each continues its own state.
        var number = snapshot.SequenceNr;
        if (FindOwnState(history, earlier) is { } own)
            return history.StateOf(
                await history.ReplayAsync(own.Value, own.Highest, history.Highest).ConfigureAwait(false),
                own.Snapshot with { ReplaceableFrom = number });

        // A snapshot beyond the last event is usually a rival's new one, which is no reason for a replay. If
        // an entity has left it, nothing can replace it before the next write, so the replay runs here.
        var isAhead = number > history.Highest;
        if (isAhead) await history.RequireUnchangedAsync(number).ConfigureAwait(false);

        var mark = new SnapshotMark(0, ReplaceableFrom: number, NextSave: default);
        UnusableHistoryException? failure = null;
        if (isAhead || services.IsShort(history.Highest))
        {
            try
            {
                var bytesMax = isAhead ? long.MaxValue : StoringServices.ShortHistoryBytesMax;
                var initial = await history.NewInitialStateAsync().ConfigureAwait(false);
                var replayed = await history.TryReplayAsync(initial, 0, history.Highest, page: null, bytesMax)
                    .ConfigureAwait(false);
                if (replayed is not null) return history.StateOf(replayed, mark);
            }
            catch (UnusableHistoryException e) when (!e.IsOfConstructor)
            {
                failure = e;
            }

            await services.Scheduler.Switch();
        }

        if (ReadState(history.Id, snapshot, isNeeded: false) is not { } value)
            return failure is null
                ? await ReplayAllAsync(history, mark).ConfigureAwait(false)
                : throw failure;

        value = await history.ReplayAsync(value, number, history.Highest, page).ConfigureAwait(false);
        var check = failure is null
            ? replays.Request(history, snapshot.Header)
            : replays.Keep(history, snapshot.Header, failure);
        return history.StateOf(value, mark with { SequenceNr = number }) with { Check = check };
    }

    private CommittedState? FindOwnState(History history, CommittedState? earlier)
    {
        CommittedState?[] known =
        [
            earlier?.Check is { } check ? (check.Result as Replaced)?.State : earlier,
            replays.FindResult(history.Id),
        ];
        return Array.Find(known, state => state is not null && history.Continues(state));
    }

    /// <returns>Null if the snapshot is unreadable, and the events can take its place.</returns>
    public object? ReadState(string id, StoredSnapshot snapshot, bool isNeeded)
    {
        try
        {
            return snapshot.ReadState(services);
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
