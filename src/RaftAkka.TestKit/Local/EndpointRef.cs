using Akka.Actor;
using RaftAkka.AkkaInternals;

namespace RaftAkka.TestKit.Local;

/// <summary>An actor of one endpoint as the actors of another one see it.</summary>
internal sealed class EndpointRef(LocalNetwork network, Endpoint viewer, Endpoint home, IActorRef actor) : ActorlessRef
{
    public override ActorPath Path { get; } =
        (new RootActorPath(home.Address) / actor.Path.Elements).WithUid(actor.Path.Uid);

    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)viewer.System).Provider;

    protected override void TellInternal(object message, IActorRef sender) =>
        network.Send(viewer, home, actor, message, sender);
}
