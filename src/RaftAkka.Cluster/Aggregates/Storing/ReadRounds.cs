using System.Runtime.CompilerServices;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Server.Reads;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>
/// Lets the queries and loads of one instance share read barriers on the local replica, one barrier at a
/// time. If a barrier is refused or late, the replica counts as lagging, and no reader waits for it until a
/// probe barrier passes in time. The clock decides only who answers a read, never whether a state is current.
/// </summary>
/// <param name="startBarrier">Starts a <see cref="LocalBarrier"/>, perhaps on the calling thread.</param>
/// <param name="scheduler">Provides the current time.</param>
/// <param name="gate">The lock of the <c>CopyTable</c>.</param>
internal sealed class ReadRounds(Action<IBarrierWaiter> startBarrier, WorkScheduler scheduler, Lock gate)
{
    /// <summary>A barrier is late after this time, which is also the pause between two probes.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(200);

    // Readers join the next round until its barrier begins. So a started round can still be the next one.
    private Round? _next;
    private Round? _started;
    private TimeSpan _lastBegin;
    private volatile bool _lags;

    public bool Lags => _lags;

    /// <summary>Whether a barrier is running, and so may time out. Read it under the gate.</summary>
    public bool IsOpen => _started is not null;

    /// <summary>
    /// Waits for a round that begins after this call, and returns whether it passed. Await it outside the
    /// gate. The continuation runs in its own work item.
    /// </summary>
    public Passing PassAsync() => new(this);

    /// <summary>
    /// Whether a query should wait for a round; false while the replica lags. Call it under the gate, and
    /// then call <see cref="Start"/>.
    /// </summary>
    public bool TryUse()
    {
        if (_lags && _started is null && scheduler.Now - _lastBegin >= Timeout) _next ??= new Round(this);
        return !_lags;
    }

    /// <summary>Call it under the gate, and then <see cref="Start"/>.</summary>
    /// <param name="onEnd">Is called under the gate, on any thread.</param>
    /// <returns>A round that begins after this call.</returns>
    public Round Join(Action onEnd)
    {
        (_next ??= new Round(this)).Readers.Add(onEnd);
        return _next;
    }

    /// <summary>Call it outside the gate, because the Raft server may run inline on this thread.</summary>
    public void Start()
    {
        Round round;
        lock (gate)
        {
            if (_started is not null || _next is null) return;

            round = _started = _next;
        }

        startBarrier(round);
    }

    /// <summary>Call it under the gate, several times a second while a barrier runs.</summary>
    public void Tick()
    {
        if (_started is not null && _started != _next && scheduler.Now - _lastBegin >= Timeout) Fail();
    }

    private void Await(Passing passing, Action continuation)
    {
        lock (gate)
        {
            if (TryUse()) passing.Round = Join(() => scheduler.Post(continuation));
            else scheduler.Post(continuation);
        }

        Start();
    }

    private void OnBegin()
    {
        lock (gate) (_next, _lastBegin) = (null, scheduler.Now);
    }

    private void OnEnd(Round round, bool hasPassed)
    {
        lock (gate)
        {
            if (round != _started) return;

            if (!hasPassed)
            {
                Fail();
                return;
            }

            _lags &= scheduler.Now - _lastBegin >= Timeout;
            _started = null;
            round.End(hasPassed: true);
        }

        Start();
    }

    private void Fail()
    {
        var (started, next) = (_started, _next);
        (_started, _next, _lags) = (null, null, true);
        started?.End(hasPassed: false);
        next?.End(hasPassed: false);
    }

    /// <summary>The awaiter of <see cref="PassAsync"/>.</summary>
    public sealed class Passing(ReadRounds rounds) : INotifyCompletion
    {
        public bool IsCompleted => false;

        /// <summary>Null if the replica lags.</summary>
        public Round? Round { get; set; }

        public Passing GetAwaiter() => this;

        public bool GetResult() => Round?.HasPassed == true;

        public void OnCompleted(Action continuation) => rounds.Await(this, continuation);
    }

    /// <summary>One barrier, and the readers that had arrived before it began.</summary>
    public sealed class Round(ReadRounds rounds) : IBarrierWaiter
    {
        /// <summary>Null until the round has ended.</summary>
        public bool? HasPassed { get; private set; }

        public List<Action> Readers { get; } = [];

        public void End(bool hasPassed)
        {
            HasPassed = hasPassed;
            foreach (var onEnd in Readers) onEnd();
        }

        void IBarrierWaiter.OnBegin() => rounds.OnBegin();

        void IBarrierWaiter.OnEnd(bool hasPassed) => rounds.OnEnd(this, hasPassed);
    }
}
