using Akka.Actor;
using RaftAkka.Server.Archiving;
using RaftAkka.Server.Messages;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A leader backs up its whole log, committed or not.</summary>
internal sealed class BackupOfUncommitted : Breakage
{
    private World _world = null!;

    public override void Prepare(World world) => _world = world;

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is CommitState state)
            envelope =
                new(state with { Commit = _world.Protocol[server.Id].Submitted.Last }, envelope.Sender);
        return true;
    }
}

/// <summary>A leader dates a piece of its log without confirming that it still leads.</summary>
internal sealed class BackupWithoutQuorum : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is not ConfirmLeadership) return true;

        envelope.Sender.Tell(LeadershipConfirmed.Instance);
        return false;
    }
}
