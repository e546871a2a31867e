using Akka.Actor;
using Akka.Actor.Internal;
using Akka.Dispatch.MessageQueues;

namespace RaftAkka.AkkaInternals;

/// <summary>The actor whose code this thread runs. Outside an actor, each property is null.</summary>
internal static class CurrentActor
{
    public static IActorRef? Self => ActorCell.GetCurrentSelfOrNoSender();

    /// <summary>An actor keeps the same context for its whole life.</summary>
    public static IActorContext? Context => InternalCurrentActorCellKeeper.Current;

    public static IMessageQueue? Queue => InternalCurrentActorCellKeeper.Current?.Mailbox?.MessageQueue;
}
