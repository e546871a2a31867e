using RaftAkka.Machine;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Server.Leadership;

/// <summary>
/// The cluster time, which the leader advances: the time in the log plus the time that the leader has
/// measured since. A <see cref="ClockTick"/> writes it to the log once per quarter of the session timeout,
/// every 10 seconds if there are many sessions, and when an <see cref="ITimedMachine"/> needs one.
/// Each leader starts to measure at its election, so time without a leader does not count, and no session
/// expires before its client had time to find the new leader and renew the session.
/// </summary>
/// <param name="sessionTimeout">The time after which an unused session expires.</param>
/// <param name="beatMax">The maximum time that counts between two heartbeats.</param>
/// <param name="now">The monotonic time at which the leadership began.</param>
internal sealed class ClusterClock(TimeSpan sessionTimeout, TimeSpan beatMax, TimeSpan now)
{
    private const int TicksPerTimeout = 4;

    // The table evicts the least recently used sessions when it is full, and renewals reach it only with a tick.
    // So it gets more ticks in time, which keep the sessions of living clients away from the old end.
    private const int SessionsOfCrowd = SessionTable.SessionsMax / 2;
    private static readonly TimeSpan IntervalInCrowd = TimeSpan.FromSeconds(10);

    // The time since the last tick is lost with the leader. So a machine that waits for a time gets a tick after
    // a twentieth of the term so far, and at least every second, however far away that time is.
    private const int TicksPerTerm = 20;
    private static readonly TimeSpan IntervalForMachineMax = TimeSpan.FromSeconds(1);

    private readonly HashSet<LogIndex> _renewed = [];
    private readonly TimeSpan _termStart = now;
    private TimeSpan _lastBeat = now;
    private TimeSpan _elapsed;
    private TimeSpan _proposed;

    /// <summary>
    /// Renews an existing session with the next tick. The number of renewals is limited to that of sessions.
    /// </summary>
    /// <param name="session">The index of the entry that registered it.</param>
    public void Renew(LogIndex session)
    {
        if (_renewed.Count < SessionTable.SessionsMax) _renewed.Add(session);
    }

    /// <summary>
    /// Adds the time since the last heartbeat. If a heartbeat is very late, the leader was paused or starved.
    /// The excess does not count, because renewals from clients may still wait in its mailbox.
    /// </summary>
    public void Beat(TimeSpan now)
    {
        var beat = now - _lastBeat;
        _elapsed += beat < beatMax ? beat : beatMax;
        _lastBeat = now;
    }

    /// <summary>The next tick if one is due, otherwise null. Only one tick at a time may be uncommitted.</summary>
    /// <param name="applied">The sessions in the state machine, after at least the leader's first entry.</param>
    public byte[]? TakeDue(SessionsNow applied)
    {
        if (applied is { Count: 0, NextTick: null })
        {
            // There is nothing to expire. This keeps the log of an idle cluster from growing, and gives the
            // first session a full interval.
            _elapsed = TimeSpan.Zero;
            _renewed.Clear();
            return null;
        }

        var isDue = _elapsed >= IntervalFor(applied.Count) || (applied.NextTick is { } next && IsDueForMachine(next));
        if (!isDue || applied.Time < _proposed) return null;

        _proposed = WholeMilliseconds(applied.Time + _elapsed);
        var tick = ClockTick.Encode(_proposed, sessionTimeout, _renewed);
        _elapsed -= _proposed - applied.Time;   // With a tick per heartbeat, lost fractions would slow the clock by a percent.
        _renewed.Clear();
        return tick;
    }

    private bool IsDueForMachine(TimeSpan next) =>
        _elapsed >= next || _elapsed >= IntervalForMachineMax || _elapsed >= (_lastBeat - _termStart) / TicksPerTerm;

    private TimeSpan IntervalFor(int sessions)
    {
        var interval = sessionTimeout / TicksPerTimeout;
        return sessions > SessionsOfCrowd && interval > IntervalInCrowd ? IntervalInCrowd : interval;
    }

    // Rounds to the encoding's precision, so that the leader recognizes the tick after it is applied.
    private static TimeSpan WholeMilliseconds(TimeSpan time) => time - new TimeSpan(time.Ticks % TimeSpan.TicksPerMillisecond);
}
