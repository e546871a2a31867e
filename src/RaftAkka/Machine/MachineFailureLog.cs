using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Rate-limits the log lines for exceptions that clients can cause in the state machine: at most one warning
/// per <see cref="Interval"/>, with the number of suppressed ones.
/// </summary>
internal sealed class MachineFailureLog(ILoggingAdapter log, Func<TimeSpan> now)
{
    /// <summary>The minimum time between two warnings, so that a client cannot fill the log.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);

    private TimeSpan? _last;
    private long _suppressed;

    /// <summary>Logs a warning, or counts it for the next one.</summary>
    public void Warn(LogId id, Exception cause, string template, params object[] facts)
    {
        if (_last is { } last && now() - last < Interval)
        {
            _suppressed++;
            return;
        }

        var more = _suppressed == 0 ? "" : $" ({_suppressed} similar failures since the last warning.)";
        (_last, _suppressed) = (now(), 0);
        log.Warning(id, UserFailure.Printable(cause), template + more, facts);
    }
}
