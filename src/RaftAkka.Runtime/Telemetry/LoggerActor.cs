using Akka.Actor;
using Akka.Event;
using RaftAkka.AkkaInternals;

namespace RaftAkka.Telemetry;

/// <summary>A logger that writes its last events, too. Akka stops it without regard to its mailbox.</summary>
internal abstract class LoggerActor : UntypedActor
{
    protected override void PostStop()
    {
        var waiting = CurrentActor.Queue!;
        while (waiting.TryDequeue(out var envelope))
            if (envelope.Message is LogEvent) OnReceive(envelope.Message);
    }
}
