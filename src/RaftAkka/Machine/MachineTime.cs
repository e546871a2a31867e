using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Sessions;

namespace RaftAkka.Machine;

/// <summary>Passes the log's time to the sessions and the machine, whose timeouts depend on it.</summary>
internal sealed class MachineTime(ITimedMachine? machine)
{
    /// <summary>How long after the last tick the machine needs the next; null if it needs none.</summary>
    public TimeSpan? NextTick => machine?.NextTick;

    /// <summary>Whether a tick may take long, because much may expire at once.</summary>
    public bool HasTimeouts => NextTick is not null;

    public void Tick(LogEntry entry, SessionTable sessions)
    {
        if (!ClockTick.TryDecode(entry.Payload.Span, out var tick))
            throw new InvariantBrokenException(
                $"entry {entry} is not a clock tick, although a leader wrote it");

        var before = sessions.Time;
        sessions.Tick(tick);
        machine?.Tick(sessions.Time - before, entry.Time ?? default);
    }
}
