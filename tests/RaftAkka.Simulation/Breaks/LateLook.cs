using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>
/// A server reads its clock twice: to check whether a deadline has passed, and to compute the remaining time. If the
/// deadline passes in between, the remaining time is negative, and setting a timer for it throws.
/// </summary>
internal sealed class LateLook : Breakage
{
    private static readonly long Quantum = TimeSpan.TicksPerMillisecond;

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is not IPeerMessage and not WriteLog || server.Host is not { } host) return true;

        var scheduler = host.System.Scheduler;
        var end = new TimeSpan(((scheduler.MonotonicClock.Ticks / Quantum) + 1) * Quantum);
        if (end > scheduler.MonotonicClock)
            scheduler.ScheduleTellOnce(end - scheduler.MonotonicClock, ActorRefs.Nobody, "over", ActorRefs.Nobody);
        return true;
    }
}
