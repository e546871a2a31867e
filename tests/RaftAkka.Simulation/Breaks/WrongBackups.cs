using Akka.Actor;
using RaftAkka.Protocol.Messages.Clients;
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

/// <summary>A server stops without storing the last writes that it has acknowledged as a leader.</summary>
internal sealed class StopLeavesLogBehind : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is CommitState state)
            envelope = new(state with { CommittedAsLeader = EntryId.Zero }, envelope.Sender);
        else if (envelope.Message is Retired)
            envelope = new(new Retired(LogIndex.Zero), envelope.Sender);
        return true;
    }
}

/// <summary>A leader's status calls its last piece restorable, whatever lies before that.</summary>
internal sealed class StatusTrustsLastPiece : Breakage
{
    private readonly Dictionary<string, DateTimeOffset> _shipped = [];

    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is Shipped shipped) _shipped[server.Name] = shipped.Piece.Time;
        if (envelope is not { Message: AskStatus, Sender: Asker asker }
            || !_shipped.TryGetValue(server.Name, out var time))
            return true;

        envelope = new(envelope.Message, new Asker(
            server.Host!, status => asker.Tell(WithTime((ServerStatus)status, time))));
        return true;
    }

    // A time comes with a position, which the checks read too.
    private static ServerStatus WithTime(ServerStatus status, DateTimeOffset time) =>
        status.LastRestorable is null ? status : status with { LastRestorable = time };
}
