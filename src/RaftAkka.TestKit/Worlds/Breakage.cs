using Akka.Actor;
using RaftAkka.Peers;
using RaftAkka.Protocol;
using RaftAkka.Server.State;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// A known bug that can be brought back, to see that the simulation catches it. It gets in through seams that exist
/// anyway: the disk, the rules, the machine, and the messages between actors and between hosts.
/// </summary>
internal class Breakage
{
    /// <summary>No bug at all.</summary>
    public static readonly Breakage None = new();

    public virtual ServerRules Rules => ServerRules.Default;

    /// <summary>Makes a world ready for the bug.</summary>
    public virtual void Prepare(World world)
    {
    }

    /// <summary>A server's way to the others.</summary>
    public virtual IPeers Peers(World world, IPeers peers) => peers;

    public virtual IStateMachine Machine(IStateMachine machine) => machine;

    /// <summary>A bug in the machine of a workload with users. The judge's own machine has it too, so only promises can find it.</summary>
    public virtual IStateMachine Application(IStateMachine machine) => machine;

    /// <summary>May change, or (by returning false) swallow, a message between actors of one server.</summary>
    public virtual bool Filter(SimulatedServer server, IActorRef receiver, ref Envelope envelope) => true;

    /// <summary>May change a message to an actor of a server that a workload has brought.</summary>
    public virtual object Told(object message) => message;

    /// <summary>Whether a server takes a sender for the member at an address, given whether it is there.</summary>
    public virtual bool IsAt(bool isThere) => isThere;

    /// <summary>May change, or (by null) swallow, a message that arrives from another host.</summary>
    public virtual object? Arriving(World world, Host to, object message, IActorRef receiver, IActorRef sender) => message;

    /// <summary>Called when a server closes its connections with an address.</summary>
    public virtual void OnReconnect(SimulatedServer server, string address)
    {
    }
}
