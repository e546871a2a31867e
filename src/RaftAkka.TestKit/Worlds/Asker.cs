using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Worlds;

/// <summary>A receiver outside the actor system. It runs its callback after the answering turn.</summary>
internal sealed class Asker(Host host, Action<object> answered) : ActorlessRef
{
    public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems) / "operator";

    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)host.System).Provider;

    protected override void TellInternal(object message, IActorRef sender) =>
        host.Loop.Agenda.Plan(host.Loop.Now, null, () => answered(message));
}
