using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.TestKit.Engine;

namespace RaftAkka.TestKit.Network;

/// <summary>A reference to an actor on another host. Its messages are sent over the simulated network.</summary>
internal sealed class RemoteRef(Remoting remoting, Host viewer, Host home, IActorRef actor) : ActorlessRef
{
    public Host Home => home;

    public IActorRef Actor => actor;

    public override ActorPath Path { get; } =
        ActorPath.Parse(home.Address + actor.Path.ToStringWithoutAddress())
            .WithUid(actor.Path.Uid);

    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)viewer.System).Provider;

    protected override void TellInternal(object message, IActorRef sender) =>
        remoting.Send(viewer, home, actor, message, sender);
}
