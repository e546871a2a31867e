using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Cluster.Entities;

/// <summary>The sender of a message, which may wait for an answer. It gets at most one failure.</summary>
internal sealed class CommandSender
{
    private readonly IActorRef _sender;
    private readonly IActorRef _entity;
    private bool _hasFailed;
    private bool _hasAnswer;

    private CommandSender(IActorRef sender, IActorRef entity) => (_sender, _entity) = (sender, entity);

    /// <summary>
    /// Whether it gets what no handler has sent explicitly: the state after a write, and failures. An actor
    /// that sends one of Akka's messages does not, so two entities never answer each other's failures.
    /// </summary>
    public bool ExpectsReply { get; private init; }

    /// <summary>Whether this is an <c>Ask</c> that has had no reply from here.</summary>
    public bool IsWaiting => !_hasAnswer && !_hasFailed && ReplyAddress.IsOfAnyAsk(_sender);

    /// <summary>Akka's own messages are no commands, and neither are those of the base class.</summary>
    public static bool IsCommand(object message) =>
        message is not Continuation && message.GetType().Assembly is var assembly
        && assembly != typeof(Status).Assembly && assembly != typeof(Eventsourced).Assembly;

    /// <returns>Null if no other actor has sent the message.</returns>
    public static CommandSender? Of(object message, IActorRef? sender, IActorRef entity) =>
        sender is null or DeadLetterActorRef || sender.IsNobody() || sender.Equals(entity)
            ? null
            : new CommandSender(sender, entity)
            {
                ExpectsReply = IsCommand(message) || ReplyAddress.IsOfAnyAsk(sender),
            };

    public void Answer(object answer, EntityValues values)
    {
        RemoteCaller.For(_sender, values).Tell(answer, _entity);
        _hasAnswer = true;
    }

    /// <summary>Sends a handler's own failure, as an answer. No other failure follows it.</summary>
    public void Refuse(EntityException refusal, EntityValues values)
    {
        Answer(new Status.Failure(refusal), values);
        _hasFailed = true;
    }

    public void Fail(EntityException failure)
    {
        if (ExpectsReply && !_hasFailed) _sender.Tell(new Status.Failure(failure), _entity);
        _hasFailed = true;
    }
}
