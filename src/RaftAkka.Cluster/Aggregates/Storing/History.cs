using System.Text;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Thrown when this release cannot compute an aggregate's state, so that another load would fail too.
/// </summary>
internal sealed class UnusableHistoryException(string fact, string cure, Exception? cause)
    : Exception($"{fact} {cure}", cause)
{
    /// <summary>The message without its advice.</summary>
    public string Fact => fact;

    /// <summary>
    /// Whether the class's constructor or disposal has failed, such as for a service that is down. That says
    /// nothing about the events, so it is no reason to keep an earlier release's snapshot.
    /// </summary>
    public bool IsOfConstructor { get; init; }

    /// <summary>
    /// Whether the snapshot that a takeover has kept is unreadable. The events cannot rebuild that state.
    /// </summary>
    public bool IsOfKeptState { get; init; }
}

/// <summary>
/// An erase, a restore or a new snapshot has invalidated a running load, which must start again.
/// </summary>
internal sealed class LoadOvertakenException()
    : InvalidOperationException("The aggregate's history has changed while it was loaded.");

/// <summary>A state from which a replay continues.</summary>
/// <param name="Value">The application's state.</param>
/// <param name="After">The number of the last event that it covers.</param>
internal readonly record struct ReplayStart(object Value, long After);

/// <summary>Reads and applies an aggregate's events as of one point in time, a page at a time.</summary>
internal sealed class History
{
    // Placeholders for the event number, for failures that occur outside any event.
    private const long InConstructor = 0, InDisposal = -1;

    private readonly StoringServices _services;
    private readonly byte[] _name;
    private readonly DecisionStatus _status;
    private readonly Func<Task> _afterPage;

    private History(
        StoringServices services, string id, byte[] name, DecisionStatus status, Func<Task> afterPage) =>
        (_services, Id, _name, _status, _afterPage) = (services, id, name, status, afterPage);

    public string Id { get; }

    /// <summary>Null if the leader answers all reads.</summary>
    public ReplicaReader? Replica { get; private init; }

    /// <summary>The sequence number of the last event.</summary>
    public long Highest => _status.Highest;

    /// <summary>Whether the id has neither an event nor a snapshot.</summary>
    public bool IsEmpty => Highest == 0 && !_status.HasOnlySnapshots;

    public Gaps Gaps => _status.Gaps;

    public Numbering Numbering => _status.Numbering;

    /// <summary>The number of events, including deleted ones.</summary>
    public long Count => Numbering.CountTo(Highest);

    // If true, the load has made only one read and is still in that read's work item, so the application's
    // code may run without a thread switch.
    private bool IsFromOneView => Replica is { HasReadAgain: false };

    /// <param name="services">The services of the aggregate's class.</param>
    /// <param name="id">The aggregate's id.</param>
    /// <param name="afterPage">A replay awaits it after each page of events but the last.</param>
    public static async Task<History> OpenAsync(StoringServices services, string id, Func<Task> afterPage)
    {
        var name = Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));
        var query = new ReadOutcomes(name, []) { WithNumbering = true };
        var status = await services.Journal.QueryAsync(query, default).ConfigureAwait(false);
        return new History(services, id, name, status, afterPage);
    }

    /// <summary>As <see cref="OpenAsync"/>, at the local replica; null if that cannot serve.</summary>
    public static async ValueTask<History?> TryOpenLocalAsync(
        StoringServices services, string id, Func<Task> afterPage, bool mustBeCurrent)
    {
        if (services.Replica is not { } access) return null;

        var name = Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));
        return await access.TryOpenAsync(name, mustBeCurrent).ConfigureAwait(false) is { } replica
            ? new History(services, id, name, replica.Status, afterPage) { Replica = replica }
            : null;
    }

    /// <param name="value">The application's state after all events.</param>
    /// <param name="mark">What it knows of its snapshots.</param>
    public CommittedState StateOf(object value, SnapshotMark mark) =>
        new(value, _status.Revision, Highest, Gaps.LastOffset) { Snapshot = mark, Numbering = Numbering };

    /// <summary>
    /// Whether an earlier state was built from a prefix of these events, or from all of them.
    /// </summary>
    public bool Continues(CommittedState earlier) =>
        earlier.Highest <= Highest && CommittedState.IsSameHistory(Gaps, earlier.KnownOffset);

    public Task<FoundSnapshot> FindSnapshotAsync(long to = long.MaxValue) =>
        to == long.MaxValue && Replica?.Newest is { } newest
            ? Task.FromResult(newest)
            : QueryAsync(new FindSnapshot(_name, new(0, to), SnapshotExtras.LastOffsetAndEvents));

    /// <summary>
    /// Reads a snapshot. The task completes on a thread where the application's code may run.
    /// </summary>
    public async Task<StoredSnapshot> ReadSnapshotAsync(SnapshotHeader header, ReadOnlyMemory<byte> lastBytes)
    {
        var bytes = await SnapshotCalls.ReadAsync(QueryAsync, _name, header, lastBytes).ConfigureAwait(false)
            ?? throw new LoadOvertakenException();
        if (!IsFromOneView) await _services.Scheduler.Switch();
        return new StoredSnapshot(header, bytes);
    }

    public Task<Page> ReadPageAsync(long after) =>
        QueryAsync(new ReadPage(Source.Id, _name, after, long.MaxValue));

    /// <summary>
    /// Where a replay without a usable snapshot starts: at a snapshot that a takeover has kept, or else at
    /// the first event.
    /// </summary>
    /// <param name="to">Snapshots after this number are ignored.</param>
    /// <exception cref="UnusableHistoryException">The constructor or the serializer has thrown.</exception>
    public async Task<ReplayStart> FindStartAsync(long to = long.MaxValue)
    {
        const long Kept = (long)SnapshotVerdict.Kept;
        var found = await QueryAsync(new FindSnapshot(_name, new(0, to, Kept, Kept))).ConfigureAwait(false);
        return found.Header is { } header
            ? StartAtKept(await ReadSnapshotAsync(header, found.LastBytes).ConfigureAwait(false))
            : new ReplayStart(await NewInitialStateAsync().ConfigureAwait(false), After: 0);
    }

    /// <summary>Call it on a thread where the application's code may run.</summary>
    /// <exception cref="UnusableHistoryException">The snapshot is unreadable.</exception>
    public ReplayStart StartAtKept(StoredSnapshot snapshot)
    {
        try
        {
            return new ReplayStart(snapshot.ReadActorsState(_services), snapshot.SequenceNr);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            throw new UnusableHistoryException(
                $"It keeps the state of snapshot {snapshot.SequenceNr}, and cannot read it: "
                + Outcome.ReasonOf(e),
                "Deploy a state that reads it.", e)
            {
                IsOfKeptState = true,
            };
        }
    }

    /// <summary>Takes the initial state from a new object of the class, so that ids share nothing.</summary>
    /// <exception cref="UnusableHistoryException">The constructor has thrown.</exception>
    public async Task<object> NewInitialStateAsync()
    {
        if (!IsFromOneView) await _services.Scheduler.Switch();
        try
        {
            await using var scoped = await _services.Type.CreateAsync().ConfigureAwait(false);
            _services.InitialState.Compare(scoped.Aggregate.InitialState);
            return scoped.Aggregate.InitialState;
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            throw Unusable(InConstructor, e);
        }
    }

    /// <param name="value">The state after the event with the number <paramref name="after"/>.</param>
    /// <param name="after">The number of the last event that is applied already.</param>
    /// <param name="to">The number of the last event to apply.</param>
    /// <param name="page">The first page after that state, if it is read already.</param>
    /// <exception cref="UnusableHistoryException">An event is deleted, unreadable or not applied.</exception>
    public async Task<object> ReplayAsync(object value, long after, long to, Page? page = null) =>
        (await TryReplayAsync(value, after, to, page, long.MaxValue).ConfigureAwait(false))!;

    /// <summary>
    /// As <see cref="ReplayAsync"/>, but returns null if the events exceed <c>bytesMax</c>.
    /// </summary>
    public async Task<object?> TryReplayAsync(object value, long after, long to, Page? page, long bytesMax)
    {
        for (var bytes = 0L; after < to; page = null)
        {
            page ??= await ReadPageAsync(after).ConfigureAwait(false);
            bytes += page.Items.Length;
            if (bytes > bytesMax) return null;
            if (page.Head < Highest) throw new LoadOvertakenException();
            if (page.DeletedTo > after)
                throw new UnusableHistoryException(
                    $"Its events up to number {page.DeletedTo} are deleted, and this journal has no snapshot "
                    + "that covers them.",
                    "An import also takes the numbers of rejected writes before an id's first event for "
                    + "deleted ones. If that is the case, let its actor save a snapshot in the source, and "
                    + "copy it again. Otherwise restore the events, or erase the id.",
                    cause: null);

            if (!IsFromOneView) await _services.Scheduler.Switch();
            value = await ApplyAsync(value, page, to).ConfigureAwait(false);
            after = page.Reached;
            if (after < Highest) await _afterPage().ConfigureAwait(false);
        }

        return value;
    }

    /// <summary>
    /// Throws if the history has changed during the load, whose reads must not mix events from before and
    /// after an erase. Also, a snapshot beyond the last event (which an actor can leave) is valid only if no
    /// event has been stored since.
    /// </summary>
    /// <param name="snapshotNr">The number of the snapshot that was used; 0 for none.</param>
    public async Task RequireUnchangedAsync(long snapshotNr)
    {
        if (IsFromOneView) return;

        var now = await QueryAsync(new ReadIdStatus(_name, default)).ConfigureAwait(false);
        if (!CommittedState.IsSameHistory(now.Gaps, Gaps.LastOffset)
            || (snapshotNr > Highest && now.Highest != Highest))
            throw new LoadOvertakenException();
    }

    /// <summary>Whether the id was erased, or the journal restored, since this history was opened.</summary>
    public async Task<bool> IsReplacedAsync() => !CommittedState.IsSameHistory(
        await QueryAsync(new ReadGaps(_name)).ConfigureAwait(false), Gaps.LastOffset);

    private static UnusableHistoryException Unusable(long eventNumber, Exception cause)
    {
        var what = eventNumber switch
        {
            InConstructor => "Its constructor",
            InDisposal => "Its disposal",
            _ => $"The replay of event {eventNumber}",
        };
        return new UnusableHistoryException(
            $"{what} has thrown {cause.GetType().Name}: {Outcome.ReasonOf(cause)}",
            "No event is skipped, so it serves again with a release that applies them all.", cause)
        {
            IsOfConstructor = eventNumber is InConstructor or InDisposal,
        };
    }

    private Task<TAnswer> QueryAsync<TAnswer>(JournalQuery<TAnswer> query) =>
        Replica?.QueryAsync(query) ?? _services.Journal.QueryAsync(query, default);

    private async ValueTask<object> ApplyAsync(object value, Page page, long to)
    {
        var (decoder, number) = (new EventDecoder(_services.Codec.Payloads), InConstructor);
        try
        {
            await using var scoped = await _services.Type.CreateAsync().ConfigureAwait(false);
            foreach (var (_, record) in page.ReadItems())
            {
                var next = EventDecoder.SequenceNrOf(record.Span);
                if (next > to) break;

                number = next;
                value = _services.Codec.Apply(scoped.Aggregate, value, decoder.Read(record.Span));
            }

            _services.InitialState.RequireUnchanged();
            number = InDisposal;
            return value;
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            throw Unusable(number, e);
        }
    }
}
