using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Diagnosis;
using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Copies;

/// <summary>
/// Answers the pending queries of one local copy of a state, one at a time. Call its members under the
/// table's lock; the application's code runs outside the lock, on the scheduler.
/// </summary>
/// <remarks>
/// Why the answers are linearizable: the copy watches the local replica from before it loads, and a query's
/// read round starts after the query has arrived and the load has ended. Once that round has passed, the
/// replica has applied everything that the query must see or that the load saw. An erase or a data loss in
/// those entries drops the copy, so a surviving copy's state and writes belong to the same history. A load
/// that reads only the local replica is never ahead of it, so the round before that load suffices for the
/// query that started the load.
/// </remarks>
internal sealed class CopyLoop
{
    /// <summary>
    /// While a load or an <c>Apply</c> runs longer than this, the id's queries go to its home.
    /// </summary>
    public static readonly TimeSpan ComputeTimeout = TimeSpan.FromSeconds(1);

    private readonly LocalQueries _owner;
    private readonly string _id;
    private readonly StateCopy _copy;
    private readonly Action _advance;
    private readonly Queue<LocalQuery> _waiting = new(1);
    private LocalQuery? _running;
    private HandlerRun? _handler;
    private TimeSpan? _computesSince;

    public CopyLoop(LocalQueries owner, string id, StateCopy copy) =>
        (_owner, _id, _copy, _advance) = (owner, id, copy, Advance);

    public int Count => _waiting.Count + (_running is null ? 0 : 1);

    public bool TakesQueries => _copy.IsWatched && !IsLate;

    private bool IsLate => _computesSince is { } since && Services.Scheduler.Now - since >= ComputeTimeout;

    private EngineServices Services => _owner.Services;

    private CopyTable Table => _owner.Table;

    /// <param name="query">A query whose bytes are already charged to the instance's request budget.</param>
    public void Add(LocalQuery query)
    {
        _waiting.Enqueue(query);
        _copy.LastUse = query.WaitsSince!.Value;
        if (_copy.Phase == CopyPhase.Current) query.Round = _owner.Rounds.Join(_advance);
        else if (_computesSince is null) StartLoad(query);
    }

    public void Tick()
    {
        if (_handler is { IsOverdue: true } overdue) EndRunning(overdue.TimeOut());
        else if (IsLate) SendAllHome();
    }

    /// <summary>The handler, load or <c>Apply</c> that runs; null if none does.</summary>
    public (string Subject, TimeSpan Duration, bool IsLoad)? FindRunning()
    {
        if (_handler is { } handler) return (handler.Subject, handler.Duration, false);
        if (_computesSince is not { } since) return null;

        var subject = $"The load or Apply for this instance's copy of the {Services.Type.Describe(_id)}";
        return (subject, Services.Scheduler.Now - since, true);
    }

    /// <summary>
    /// Redirects all queries to the home. A running handler continues, but its answer is ignored.
    /// </summary>
    public void SendAllHome()
    {
        while (_waiting.TryDequeue(out var query)) EndLater(query, outcome: null);
        EndRunning(outcome: null);
    }

    private void StartLoad(LocalQuery first)
    {
        _computesSince = Services.Scheduler.Now;
        Services.Scheduler.Post(() => _ = LoadAsync(first));
    }

    private async Task LoadAsync(LocalQuery first)
    {
        (SizedState? Sized, bool IsAfterRound) loaded;
        using (Spans.Start("read", Services.Type.Name, [first]))
            loaded = await CopyStates.LoadAsync(Services, _id, Table.ShareMax).ConfigureAwait(false);

        lock (Table.Gate)
        {
            _computesSince = null;
            Table.EndLoad(_copy, loaded.Sized);
            first.IsConfirmedByLoad = loaded.IsAfterRound;
            if (_copy.IsWatched && _owner.Rounds.TryUse()) JoinRound();
            else SendAllHome();
            Advance();
        }

        _owner.Rounds.Start();
    }

    private void JoinRound()
    {
        foreach (var query in _waiting)
            if (!query.IsConfirmedByLoad) query.Round = _owner.Rounds.Join(_advance);
    }

    private void Advance()
    {
        if (_running is not null || _computesSince is not null) return;

        while (_waiting.TryPeek(out var next) && next.IsConfirmed is { } hasPassed)
        {
            _waiting.Dequeue();
            if (hasPassed && _copy.IsWatched && !next.IsAbandoned)
            {
                Start(next);
                return;
            }

            EndLater(next, outcome: null);
        }

        if (_waiting.Count > 0) return;

        // Drop the copy of an id without events, as the home does, so that scans of unknown ids use no
        // memory.
        if (_copy is { Phase: CopyPhase.Current, Sized.State.Highest: 0 }) Table.Drop(_copy);
        _owner.OnIdle(_id, this);
    }

    private void Start(LocalQuery query)
    {
        _running = query;
        Services.Scheduler.Post(() => _ = AnswerAsync(query));
    }

    private async Task AnswerAsync(LocalQuery query)
    {
        Outcome? outcome = null;
        try
        {
            if (await ReadAsync(query).ConfigureAwait(false) is not { State: var state }) return;

            Spans.Record("read", Services.Type.Name, query, query.WaitsSince!.Value, Services.Scheduler);
            var handler = new HandlerRun(_id, query, Services);
            lock (Table.Gate)
            {
                if (_running != query) return;

                _handler = handler;
            }

            // On failure, pass the query to the home, which may run a release whose handler succeeds.
            outcome = (await handler.RunAsync(state).ConfigureAwait(false)).Outcome as Answered;
        }
        finally
        {
            if (TryFinish(query)) query.End(outcome);
        }
    }

    private async ValueTask<SizedState?> ReadAsync(LocalQuery query)
    {
        SizedState before;
        ReadOnlyMemory<byte> writes;
        lock (Table.Gate)
        {
            if (_running != query || !_copy.IsWatched) return null;

            (before, writes) = (_copy.Sized, Table.TakeWrites(_copy));
            if (writes.IsEmpty) return before;

            _computesSince = Services.Scheduler.Now;
        }

        var after = await CopyStates.ApplyAsync(Services, _copy, before, writes).ConfigureAwait(false);
        lock (Table.Gate)
        {
            _computesSince = null;
            Table.Keep(_copy, after);
        }

        return after;
    }

    // Starts the next query before this one completes, because the caller's continuation may block.
    private bool TryFinish(LocalQuery query)
    {
        lock (Table.Gate)
        {
            var isRunning = _running == query;
            if (isRunning)
            {
                (_running, _handler) = (null, null);
                Services.Instance.Waiting.Return(query.Bytes);
            }

            Advance();
            return isRunning;
        }
    }

    private void EndRunning(Outcome? outcome)
    {
        if (_running is { } query) EndLater(query, outcome);
        (_running, _handler) = (null, null);
        Advance();
    }

    private void EndLater(LocalQuery query, Outcome? outcome)
    {
        Services.Instance.Waiting.Return(query.Bytes);
        Services.Scheduler.Post(() => query.End(outcome));
    }
}
