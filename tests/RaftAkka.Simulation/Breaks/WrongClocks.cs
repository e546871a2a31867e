using Akka.Actor;
using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>Servers expire sessions by a local value instead of the time in the log.</summary>
internal sealed class WrongClocks(Func<SimulatedServer, ClockTick, byte[]> change) : Breakage
{
    /// <summary>Each server reads its own clock.</summary>
    public static WrongClocks OwnClock() => new((server, tick) =>
        ClockTick.Encode(server.Host!.Clock, tick.SessionTimeout, [.. tick.Renewed]));

    /// <summary>Each server uses its own setting, and one server has a different one.</summary>
    public static WrongClocks OwnTimeout() => new((server, tick) =>
        ClockTick.Encode(
            tick.Time, server.Name == "s1" ? tick.SessionTimeout / 3 : tick.SessionTimeout, [.. tick.Renewed]));

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is ApplyEntries apply)
            envelope = new Envelope(
                apply with { Entries = LogSlice.Of([.. apply.Entries.Select(entry => Changed(server, entry))]) },
                envelope.Sender);
        return true;
    }

    private LogEntry Changed(SimulatedServer server, LogEntry entry) =>
        entry.Kind == EntryKind.Clock && ClockTick.TryDecode(entry.Payload.Span, out var tick)
            ? LogEntry.Create(entry.Id, EntryKind.Clock, change(server, tick))
            : entry;
}
