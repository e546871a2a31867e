using Akka.Actor;
using RaftAkka.TestKit.Chance;
using RaftAkka.TestKit.Engine;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.TestKit.Faults;

/// <summary>
/// A host that is not a member but knows the cluster, group, server ids, disks, terms and logs. It sends forged messages of
/// every kind from its own address, under members' ids and its own. It continues after the faults end, because it must have
/// no effect.
/// </summary>
internal sealed class ForgingHost
{
    public const string Name = "mallory";

    private readonly World _world;
    private readonly Dice _dice;
    private readonly TimeSpan _every;
    private readonly Host _host;
    private readonly IActorRef _actor;

    public ForgingHost(World world, TimeSpan every)
    {
        (_world, _dice, _every) = (world, world.Loop.Dice.Fork("stranger"), every);
        _host = new Host(world.Loop, Name);
        _actor = _host.Run(() => _host.System.ActorOf(Props.Create(() => new IgnoringActor()), "server"));
        PlanNext();
    }

    /// <summary>How many forged messages were sent to servers.</summary>
    public long Forged { get; private set; }

    /// <summary>The number of messages that the serializer refused.</summary>
    public long Unreadable { get; private set; }

    private void PlanNext() => _world.Loop.Agenda.Plan(_world.Loop.Now + _dice.Exponential(_every), null, () =>
    {
        Forge();
        PlanNext();
    });

    private void Forge()
    {
        var target = _dice.Pick([.. _world.Servers]);
        var forger = new Forger(_world, _dice, target);
        object message = _dice.Chance(0.8) ? PeerForgeries.Draw(forger) : ClientForgeries.Draw(forger);

        // Most messages go to the right actor, and some to the other one.
        var forPeers = message is Protocol.Messages.Peers.IPeerMessage == _dice.Chance(0.95);
        if (_world.Forgeries.Send(_host, target, forPeers, message, _actor)) Forged++;
        else Unreadable++;
    }

    /// <summary>Ignores all answers.</summary>
    private sealed class IgnoringActor : UntypedActor
    {
        protected override void OnReceive(object message)
        {
        }
    }
}
