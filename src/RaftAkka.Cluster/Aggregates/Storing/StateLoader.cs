using System.Runtime.Serialization;
using System.Text;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;
using RaftAkka.Telemetry;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>This release cannot compute an aggregate's state, so another load would fail, too.</summary>
internal sealed class UnusableHistoryException(string message, Exception? cause) : Exception(message, cause);

/// <summary>Computes states from snapshots and events, one page at a time.</summary>
internal sealed class StateLoader(
    AggregateType type, JournalClient journal, EventCodec codec, WorkScheduler scheduler, Warnings warnings)
{
    /// <param name="id">The aggregate's id.</param>
    /// <param name="ticket">Only an id with events waits for it. This call disposes it after the replay.</param>
    /// <returns>A state that the journal has had during the call.</returns>
    /// <exception cref="UnusableHistoryException">An event is deleted, unreadable or not applied.</exception>
    /// <exception cref="Exception">The journal has failed, or has changed under the load.</exception>
    public async Task<CommittedState> LoadAsync(string id, LoadLimiter.Ticket ticket)
    {
        var name = Encoding.UTF8.GetBytes(type.PersistenceIdOf(id));
        var status = await journal.QueryAsync(new ReadOutcomes(name, []), default).ConfigureAwait(false);
        var state = new CommittedState(
            type.InitialState, status.Revision, status.Highest, status.Gaps.LastOffset);
        if (status.Highest == 0) return state;

        try
        {
            using (ticket)
            {
                var found = await FindSnapshotAsync(name, state.Highest, ticket).ConfigureAwait(false);
                (state, var page) = await BeginAsync(id, name, state, found).ConfigureAwait(false);
                state = await ReplayAsync(name, state, page, ticket).ConfigureAwait(false);
            }
        }
        catch (UnusableHistoryException e)
        {
            await RequireSameHistoryAsync(name, state).ConfigureAwait(false);
            warnings.Add(
                LogId.AggregateNotLoaded, $"The {type.Describe(id)} cannot be loaded. {e.Message}",
                e.InnerException);
            throw;
        }

        await RequireSameHistoryAsync(name, state).ConfigureAwait(false);
        return state;
    }

    private static InvalidOperationException Changed() =>
        new("The aggregate's history has changed while it was loaded.");

    private static SnapshotLabel LabelOf(ReadOnlySpan<byte> snapshot) =>
        new Unpacker(snapshot) is var fields && fields.Number() == SnapshotCalls.Format
            ? SnapshotLabel.Unpack(fields.Number()).Label
            : SnapshotLabel.None;

    // A load takes several reads, which must not mix the events before an erase with those after it. And a
    // snapshot beyond the last event only fits if no event has come since: an entity leaves such a one.
    private async Task RequireSameHistoryAsync(byte[] name, CommittedState state)
    {
        var now = await journal.QueryAsync(new ReadIdStatus(name, default), default).ConfigureAwait(false);
        if (!CommittedState.IsSameHistory(now.Gaps, state.KnownOffset)
            || (state.Snapshot.SequenceNr > state.Highest && now.Highest != state.Highest))
            throw Changed();
    }

    // Only the first answer shows whether a load is long. Thousands of long ones may wait, so such a load drops
    // that answer before it waits again.
    private async Task<FoundSnapshot> FindSnapshotAsync(byte[] name, long highest, LoadLimiter.Ticket ticket)
    {
        var query = new FindSnapshot(name, new(0, long.MaxValue), SnapshotExtras.LastOffsetAndEvents);
        await ticket.WaitAsync(isLong: false).ConfigureAwait(false);
        if (await TryFindAsync().ConfigureAwait(false) is { } first) return first;

        await ticket.WaitAsync(isLong: true).ConfigureAwait(false);
        return await journal.QueryAsync(query, default).ConfigureAwait(false);

        async Task<FoundSnapshot?> TryFindAsync()
        {
            var found = await journal.QueryAsync(query, default).ConfigureAwait(false);
            var isWhole = found.Events?.Reached >= highest
                && (found.Header is null || LabelOf(found.LastBytes.Span) == type.Label);
            return isWhole || ticket.TryBecomeLong() ? found : null;
        }
    }

    // Chooses between the snapshot and the initial state, and returns the first page after that.
    private async Task<(CommittedState State, Page Page)> BeginAsync(
        string id, byte[] name, CommittedState initial, FoundSnapshot found)
    {
        var page = found.Events ?? await ReadAsync(name, found.Header?.SequenceNr ?? 0).ConfigureAwait(false);
        if (found.Header is not { SequenceNr: var number } header) return (initial, page);

        var bytes = await SnapshotCalls.ReadAsync(journal, name, header, found.LastBytes, default)
            .ConfigureAwait(false) ?? throw Changed();
        await scheduler.Switch();
        var (label, isNeeded) = (LabelOf(bytes.Span), page.DeletedTo > 0);
        var isReplaceable = label == type.Label || (label != SnapshotLabel.None && !isNeeded);
        var mark = new SnapshotMark(0, isReplaceable ? number : number + 1, NextSave: default);
        if ((label != type.Label && !isNeeded) || ReadState(id, number, bytes, isNeeded) is not { } value)
            return (initial with { Snapshot = mark }, await ReadAsync(name, 0).ConfigureAwait(false));

        if (label != type.Label)
            warnings.Add(
                LogId.AggregateSnapshotProblem,
                $"The {type.Describe(id)} begins with snapshot {number}, because earlier events are deleted. "
                + "That snapshot is not marked as one of this state and StateVersion, so a new member or a "
                + "change of Apply only covers later events.");
        return (initial with { Value = value, Snapshot = mark with { SequenceNr = number } }, page);
    }

    private object? ReadState(string id, long number, ReadOnlyMemory<byte> snapshot, bool isNeeded)
    {
        try
        {
            var fields = new Unpacker(snapshot.Span);
            if (fields.Number() != SnapshotCalls.Format)
                throw new SerializationException("It has a later format: upgrade RaftAkka.Cluster.");
            var label = SnapshotLabel.Unpack(fields.Number()).Label;
            var value = new UnreadSnapshot(label, fields.RestOf(snapshot), codec.Payloads).Read();
            return type.State.IsInstanceOfType(value)
                ? value
                : throw new SerializationException($"It has a {value?.GetType()}, and no {type.State}.");
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            var fact = $"cannot read snapshot {number}: {Outcome.ReasonOf(e)}";
            if (isNeeded)
                throw new UnusableHistoryException(
                    $"Its first events are deleted, and it {fact} Deploy a state that reads it.", e);
            warnings.Add(
                LogId.AggregateSnapshotProblem, $"The {type.Describe(id)} replays all events, as it {fact}");
            return null;
        }
    }

    private async Task<CommittedState> ReplayAsync(
        byte[] name, CommittedState state, Page page, LoadLimiter.Ticket ticket)
    {
        for (var after = state.Snapshot.SequenceNr; after < state.Highest;)
        {
            if (page.Head < state.Highest) throw Changed();
            if (page.DeletedTo > after)
                throw new UnusableHistoryException(
                    $"Its events up to number {page.DeletedTo} are deleted, and this journal has no snapshot "
                    + "that covers them. Restore them, or erase the id.",
                    cause: null);

            await scheduler.Switch();
            state = state with { Value = await ApplyAsync(state, page).ConfigureAwait(false) };
            ticket.OnProgress();
            after = page.Reached;
            if (after < state.Highest) page = await ReadAsync(name, after).ConfigureAwait(false);
        }

        return state;
    }

    private async ValueTask<object> ApplyAsync(CommittedState state, Page page)
    {
        var (value, decoder, number) = (state.Value, new EventDecoder(codec.Payloads), 0L);
        try
        {
            await using var scoped = await type.CreateAsync().ConfigureAwait(false);
            foreach (var (_, record) in page.ReadItems())
            {
                number = EventDecoder.SequenceNrOf(record.Span);
                if (number > state.Highest) break;

                value = codec.Apply(scoped.Aggregate, value, decoder.Read(record.Span));
            }

            return value;
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            var what = number == 0 ? "Its constructor" : $"The replay of event {number}";
            throw new UnusableHistoryException(
                $"{what} has thrown {e.GetType().Name}: {Outcome.ReasonOf(e)} No event is skipped, so it "
                + "serves again with a release that applies them all.",
                e);
        }
    }

    private Task<Page> ReadAsync(byte[] name, long after) =>
        journal.QueryAsync(new ReadPage(Source.Id, name, after, long.MaxValue), default);
}
