using Akka.Event;
using RaftAkka.Telemetry;
using RaftAkka.UserCode;

namespace RaftAkka.Machine;

/// <summary>
/// Rate-limits the log lines for exceptions that clients can cause in the state machine: at most one warning
/// per minute, with the number of suppressed ones.
/// </summary>
internal sealed class MachineFailureLog(ILoggingAdapter log, Func<TimeSpan> now)
{
    private readonly RateLimit _limit = new(1, TimeSpan.FromMinutes(1), now);

    /// <summary>Logs a warning, or counts it for the next one.</summary>
    public void Warn(LogId id, Exception cause, string template, params object[] facts)
    {
        if (!_limit.TryTake(null, out var suppressed)) return;

        var more = suppressed == 0 ? "" : $" ({suppressed} similar failures since the last warning.)";
        log.Warning(id, UserFailure.Printable(cause), template + more, facts);
    }
}
