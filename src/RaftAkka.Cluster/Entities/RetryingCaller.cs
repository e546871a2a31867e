using Akka.Actor;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Stands for a caller that may have several attempts of one command under way. It marks an answer that
/// follows the write of its own attempt.
/// </summary>
internal sealed class RetryingCaller(IActorRef caller, RequestProgress request) : SenderProxy(caller)
{
    private readonly IActorRef _caller = caller;

    /// <returns>The sender itself unless it asks for the mark, and its id has reached this entity.</returns>
    public static IActorRef For(IActorRef sender, RequestProgress request) =>
        request.HasId && ReplyAddress.AsksForWriteMark(sender) ? new RetryingCaller(sender, request) : sender;

    protected override void TellInternal(object message, IActorRef sender)
    {
        var isAnswer = message is not (EntityMessage or Status.Failure);
        _caller.Tell(isAnswer && request.HasStored ? new AnswerAfterWrite(message) : message, sender);
    }
}
