using Akka.Actor;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Breaks;

/// <summary>A leader whose disk hangs or is full keeps leading: its requests to take over are lost.</summary>
internal sealed class HungLeaderStays : Breakage
{
    private static readonly TimeSpan Hangs = TimeSpan.FromSeconds(1);

    public override object? Arriving(World world, Host to, object message, IActorRef receiver, IActorRef sender) =>
        message is TimeoutNow now && world.Servers.Any(server => server.Id == now.Header.Sender && IsSick(server))
            ? null
            : message;

    private static bool IsSick(SimulatedServer server) => server.Disk.Faults is var faults && (faults.IsFull || faults.SlowedBy >= Hangs);
}
