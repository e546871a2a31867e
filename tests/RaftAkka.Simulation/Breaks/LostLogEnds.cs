using Akka.Actor;
using RaftAkka.Log;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>An orderly stop leaves its only proof among the records, so damage removes both.</summary>
internal sealed class StopLeavesNoProof : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is OpenLog && server.HasStoppedInOrder)
            server.Disk.Change(ControlFile.Name, null);
        return true;
    }
}

/// <summary>A server that has cut bytes off its log votes as before.</summary>
internal sealed class CutLogVotes : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is LogOpened opened)
            envelope = new Envelope(opened with { Doubt = Term.Zero }, envelope.Sender);
        return true;
    }
}
