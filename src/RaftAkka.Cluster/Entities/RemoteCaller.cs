using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Stands for a caller on another node. If an answer would not arrive as it is, the caller
/// gets a failure in its place.
/// </summary>
internal sealed class RemoteCaller(IActorRef caller, EntityValues values) : SenderProxy(caller)
{
    /// <returns>The sender itself if it is on this node.</returns>
    public static IActorRef For(IActorRef sender, EntityValues values) =>
        ActorAccess.IsRemote(sender) ? new RemoteCaller(sender, values) : sender;

    protected override void TellInternal(object message, IActorRef sender) =>
        Target.Tell(Checked(message, sender), sender);

    private object Checked(object answer, IActorRef? entity)
    {
        try
        {
            if (answer is AnswerAfterWrite { Answer: var marked })
                return new AnswerAfterWrite(Serialize(marked, entity));
            if (answer is EntityMessage) return answer;

            var serialized = Serialize(answer, entity);
            return ReplyAddress.IsOfRemoteRequest(Target) ? serialized : answer;
        }
        catch (EntityException e)
        {
            return new Status.Failure(e);
        }
    }

    // The frame has the entity's path, and so its id, unless the answer comes from PipeTo.
    private SerializedAnswer Serialize(object answer, IActorRef? entity)
    {
        var serialized = values.SerializeAnswer(answer);
        values.CheckSizeWithIds(answer, serialized.Bytes.Length, entity?.Path.Name.Length ?? 0);
        return serialized;
    }
}
