using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Cluster.AkkaInternals;

namespace RaftAkka.Cluster.Entities;

/// <summary>The sender of a message, which may wait for an answer. It gets at most one failure.</summary>
internal sealed class CommandSender
{
    private bool _hasFailed;

    private CommandSender(IActorRef actor) => Actor = SenderProxy.Unwrap(actor);

    public IActorRef Actor { get; }

    /// <summary>
    /// Whether it gets what no handler has sent explicitly: the state after a write, and failures. An actor
    /// that sends one of Akka's messages does not, so two entities never answer each other's failures.
    /// </summary>
    public bool ExpectsReply { get; private init; }

    public bool HasAnswer { get; set; }

    /// <summary>Whether this is an <c>Ask</c> that has had no reply from here.</summary>
    public bool IsWaiting => !HasAnswer && !_hasFailed && ReplyAddress.IsOfAnyAsk(Actor);

    /// <summary>Akka's own messages are no commands, and neither are those of the base class.</summary>
    public static bool IsCommand(object message) =>
        message is not Continuation && message.GetType().Assembly is var assembly
        && assembly != typeof(Status).Assembly && assembly != typeof(Eventsourced).Assembly;

    /// <returns>Null if no other actor has sent the message.</returns>
    public static CommandSender? Of(object message, IActorRef? sender, IActorRef entity) =>
        sender is null or DeadLetterActorRef || sender.IsNobody() || sender.Equals(entity)
            ? null
            : new(sender) { ExpectsReply = IsCommand(message) || ReplyAddress.IsOfAnyAsk(sender) };

    /// <returns>Whether it should get a failure now. If so, it gets no further one.</returns>
    public bool TakeFailure()
    {
        var isFirst = ExpectsReply && !_hasFailed;
        _hasFailed = true;
        return isFirst;
    }
}
