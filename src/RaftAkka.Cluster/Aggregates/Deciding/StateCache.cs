using System.Text;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// The last committed state of one aggregate, which its commands and its queries share. Only a load or a
/// write changes it, and those run one at a time. Thread-safe.
/// </summary>
internal sealed class StateCache(string id, CommittedState? cached, EngineServices services)
{
    // A queue instead of a semaphore, which would continue on the thread pool, outside the simulator's
    // control.
    private readonly Queue<TaskCompletionSource> _waiting = new();
    private volatile CommittedState? _current = cached;

    // The next load may continue from this state, if the journal's only snapshot was computed by different
    // code.
    private CommittedState? _outdated;
    private LoadLimiter.Ticket? _load;
    private bool _hasCaller;
    private bool _isChanging;

    // Only the first load may use the local replica. A later load follows a conflict, an erase or a failure,
    // which the replica may not show yet.
    private bool _mayLoadLocally = cached is null;

    public string Id => id;

    /// <summary>The persistence id in UTF-8.</summary>
    public byte[] Name { get; } = Encoding.UTF8.GetBytes(services.Type.PersistenceIdOf(id));

    /// <summary>Null before a load, and after a write has found the state outdated.</summary>
    public CommittedState? Current => _current;

    /// <summary>The monotonic time at which the open load has begun; null without one.</summary>
    public TimeSpan? LoadsSince { get; private set; }

    /// <summary>Call it for each command and query, so that its load does not wait behind messages.</summary>
    public void OnCaller()
    {
        lock (_waiting)
        {
            _hasCaller = true;
            _load?.OnCaller();
        }
    }

    /// <summary>Returns a state with all events that were stored before the call.</summary>
    public async ValueTask<CommittedState> ReadConfirmedAsync()
    {
        IdStatus? status = null;
        for (var state = Current; ;)
        {
            if (state is not null)
            {
                status ??= await services.Journal.QueryAsync(new ReadIdStatus(Name, default), default)
                    .ConfigureAwait(false);
                if (state.HasAllEventsOf(status)) return state;
            }

            // The missing events are usually those of this aggregate's open write.
            var (newer, isConfirmed) = await ReplaceAsync(state, mustBeCurrent: true).ConfigureAwait(false);
            if (isConfirmed) return newer;
            if (newer.KnownOffset != state?.KnownOffset) status = null;
            state = newer;
        }
    }

    /// <summary>
    /// Returns a replacement for an outdated state. The replacement may be outdated too, so a write or a
    /// lookup must confirm it.
    /// </summary>
    public async ValueTask<CommittedState> ReplaceAsync(CommittedState? outdated) =>
        (await ReplaceAsync(outdated, mustBeCurrent: false).ConfigureAwait(false)).State;

    public async ValueTask<JournalReply> WriteAsync(StoreDecisions write, CommittedState after)
    {
        await BeginChangeAsync().ConfigureAwait(false);
        try
        {
            var reply = await services.Journal.SendAsync(write, actor: null, default).ConfigureAwait(false);
            if (reply is Done && write is StoreAndErase) await FinishEraseAsync().ConfigureAwait(false);
            else if (reply is Done) _current = services.Snapshots.SaveAfterWrite(id, after);
            if (reply is WriterConflict or HistoryChanged) Outdate();
            return reply;
        }
        finally
        {
            EndChange();
        }
    }

    private async ValueTask<(CommittedState State, bool IsConfirmed)> ReplaceAsync(
        CommittedState? outdated, bool mustBeCurrent)
    {
        if (FindOtherThan(outdated) is { } ready) return (ready, false);

        await BeginChangeAsync().ConfigureAwait(false);
        try
        {
            if (FindOtherThan(outdated) is { } written) return (written, false);

            Outdate();
            LoadsSince = services.Scheduler.Now;
            services.Metrics.OnLoad();
            var loaded = await LoadAsync(mustBeCurrent).ConfigureAwait(false);
            _outdated = null;
            return (_current = services.Snapshots.SaveAfterLoad(id, loaded.State), loaded.IsConfirmed);
        }
        finally
        {
            LoadsSince = null;
            EndChange();
        }
    }

    // The id is already erased, so a failure here must not fail the decision. The next erase or purge
    // finishes the cleanup.
    private async Task FinishEraseAsync()
    {
        (_current, _outdated) = (null, null);
        await services.Journal.FinishErasesAsync(Name, default)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async ValueTask<LoadedState> LoadAsync(bool mustBeCurrent)
    {
        var ticket = new LoadLimiter.Ticket(services.Instance.Loads);
        lock (_waiting)
        {
            _load = ticket;
            if (_hasCaller) ticket.OnCaller();
        }

        var loader = services.Loader;
        if (Interlocked.Exchange(ref _mayLoadLocally, false)
            && await loader.TryLoadLocalAsync(id, ticket, mustBeCurrent).ConfigureAwait(false) is { } local)
            return local;

        var state = await loader.LoadAsync(id, ticket, _outdated).ConfigureAwait(false);
        return new(state, IsConfirmed: true, IsLocal: false);
    }

    private void Outdate()
    {
        _outdated = _current ?? _outdated;
        _current = null;
    }

    private CommittedState? FindOtherThan(CommittedState? outdated) =>
        Current is var current && !ReferenceEquals(current, outdated) ? current : null;

    private Task BeginChangeAsync()
    {
        lock (_waiting)
        {
            if (!Interlocked.Exchange(ref _isChanging, true)) return Task.CompletedTask;

            var turn = new TaskCompletionSource();
            _waiting.Enqueue(turn);
            return turn.Task;
        }
    }

    private void EndChange()
    {
        lock (_waiting)
        {
            if (_waiting.TryDequeue(out var next)) services.Scheduler.Post(next.SetResult);
            else _isChanging = false;
        }
    }
}
