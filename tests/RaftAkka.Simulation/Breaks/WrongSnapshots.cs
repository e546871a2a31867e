using Akka.Actor;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Snapshots;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>The log drops its entries while the snapshot that covers them is only in the page cache.</summary>
internal sealed class CompactBeforeDurable : Breakage
{
    public override void Prepare(World world)
    {
        foreach (var server in world.Servers)
            (server.SnapshotDisk.Faults.IgnoresSyncs, server.SnapshotDisk.Faults.IgnoresDirectorySyncs) = (true, true);
    }
}

/// <summary>A snapshot has an empty session table, so a retry after it counts as a new command.</summary>
internal sealed class SnapshotWithoutSessions : Breakage
{
    public override bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope)
    {
        if (envelope.Message is WriteSnapshot write)
            envelope = new Envelope(write with { Sessions = new SessionTable().Capture() }, envelope.Sender);
        return true;
    }
}
