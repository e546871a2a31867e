namespace RaftAkka.Protocol;

/// <summary>
/// An <see cref="IStateMachine"/> whose state changes when time passes, for example because something expires. The leader measures
/// time with its monotonic clock and writes ticks to the log, so all servers get the same ticks between the same commands.
/// </summary>
/// <remarks>
/// The time between two ticks is never more than the real time between them, within the drift of the leaders' clocks and a
/// millisecond. It can be less: the time from a leader's last tick to the next election does not count, nor does a long pause of the
/// leader. A part of a tick's time passed before the commands that precede it. So start a timeout with the first tick after its command.
/// </remarks>
public interface ITimedMachine
{
    /// <summary>
    /// How long after the last tick the machine needs the next one; null if it needs none. The leader writes the tick with its first
    /// heartbeat from then on (<c>raft.heartbeat-interval</c>). The server reads this after each batch of entries, so keep it fast.
    /// </summary>
    TimeSpan? NextTick { get; }

    /// <summary>
    /// Applies a tick. Ticks also arrive unrequested. Like <see cref="IStateMachine.Apply"/>, this method must be deterministic, and an
    /// exception stops the server.
    /// </summary>
    /// <param name="elapsed">The time since the last tick, in whole milliseconds; never negative.</param>
    /// <param name="time">The calendar time, as in <see cref="CommittedCommand.Time"/>.</param>
    void Tick(TimeSpan elapsed, DateTimeOffset time);
}
