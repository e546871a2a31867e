using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Runs a message that may have crashed its process (a suspect) while this instance runs no other message, so
/// that a second crash is not blamed on an innocent message. The gate never blocks, because a waiting round
/// would delay commands that a running handler may need. Instead, a round that is not admitted ends, and gets
/// a callback. Thread-safe.
/// </summary>
internal sealed class SoloGate(WorkScheduler scheduler)
{
    // Rounds beyond this limit get no callback, and their messages are redelivered after their back-off.
    private const int WaitingMax = 100_000;

    // A suspect may never answer its callback, because it was dropped or has moved to another instance.
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    // No further suspect starts once the other messages have waited this long.
    private static readonly TimeSpan ClosedMax = TimeSpan.FromSeconds(15);

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<MessageId, Action> _suspects = [];
    private List<Action> _others = [];
    private State _state;
    private int _running;
    private TimeSpan _closedAt;
    private ITimer? _timer;
    private long _changes;

    private enum State
    {
        Open,

        /// <summary>A suspect waits until the running rounds have ended.</summary>
        Draining,

        /// <summary>Nothing runs, and the first suspect has got its callback.</summary>
        Calling,

        Alone,

        /// <summary>
        /// The other messages run for as long as they have waited, so that suspects cannot starve them.
        /// </summary>
        Resting,
    }

    /// <param name="again">Is called back when a round that was not admitted should try again.</param>
    /// <returns>A ticket to dispose when the round has ended; null if the round must not run.</returns>
    public IDisposable? TryEnter(Action again)
    {
        lock (_gate)
        {
            if (_state is State.Open or State.Resting) return Admit();

            if (_others.Count < WaitingMax) _others.Add(again);
            return null;
        }
    }

    /// <summary>As <see cref="TryEnter"/>, for a round with only a suspect.</summary>
    public IDisposable? TryEnterAlone(MessageId suspect, Action again)
    {
        lock (_gate)
        {
            if (_state == State.Open) Close();
            if (_running == 0 && _state is State.Draining or State.Calling)
            {
                _suspects.Remove(suspect);
                Become(State.Alone);
                return Admit();
            }

            if (_suspects.Count < WaitingMax) _suspects[suspect] = again;
            return null;
        }
    }

    private Ticket Admit()
    {
        _running++;
        return new Ticket(this);
    }

    private void Exit()
    {
        lock (_gate)
        {
            _running--;
            if (_state == State.Alone)
            {
                // One crash can leave many suspects. Run them back to back, so that they share one drain.
                if (_suspects.Count > 0 && scheduler.Now - _closedAt < ClosedMax) Become(State.Draining);
                else Reopen();
            }

            CallIfDrained();
        }
    }

    private void Close()
    {
        _closedAt = scheduler.Now;
        Become(State.Draining);
    }

    private void CallIfDrained()
    {
        if (_state != State.Draining || _running > 0) return;

        scheduler.Post(_suspects.GetAt(0).Value);
        _suspects.RemoveAt(0);
        Become(State.Calling, CallTimeout, Reopen);
    }

    private void Reopen()
    {
        _others.ForEach(scheduler.Post);
        _others = [];
        Become(State.Resting, scheduler.Now - _closedAt, EndRest);
    }

    private void EndRest()
    {
        if (_suspects.Count == 0) Become(State.Open);
        else Close();
        CallIfDrained();
    }

    private void Become(State state, TimeSpan limit = default, Action? atLimit = null)
    {
        var change = ++_changes;
        _state = state;
        _timer?.Dispose();
        _timer = atLimit is null
            ? null
            : scheduler.Clock.CreateTimer(_ => OnLimit(), null, limit, Timeout.InfiniteTimeSpan);

        void OnLimit()
        {
            lock (_gate)
                if (_changes == change) atLimit();
        }
    }

    private sealed class Ticket(SoloGate gate) : IDisposable
    {
        private bool _hasExited;

        public void Dispose()
        {
            if (!Interlocked.Exchange(ref _hasExited, true)) gate.Exit();
        }
    }
}
