using Akka.Actor;
using Akka.Dispatch.SysMsg;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Stands for a caller on another node, and has its path. If an answer would not arrive as it is, the caller
/// gets a failure in its place.
/// </summary>
internal sealed class RemoteCaller(IActorRef caller, EntityValues values) : MinimalActorRef
{
    public override ActorPath Path => caller.Path;

    public override IActorRefProvider Provider => values.Provider;

    public override bool IsLocal => false;

    /// <returns>The sender itself if it is on this node.</returns>
    public static IActorRef For(IActorRef sender, EntityValues values) =>
        sender is IActorRefScope { IsLocal: false } and not RemoteCaller
            ? new RemoteCaller(sender, values)
            : sender;

    public override void SendSystemMessage(ISystemMessage message) =>
        ((IInternalActorRef)caller).SendSystemMessage(message);

    protected override void TellInternal(object message, IActorRef sender) =>
        caller.Tell(Checked(message), sender);

    private object Checked(object answer)
    {
        try
        {
            var serialized = values.SerializeAnswer(answer);
            return ReplyAddress.IsOfRemoteRequest(caller) ? serialized : answer;
        }
        catch (EntityException e)
        {
            return new Status.Failure(e);
        }
    }
}
