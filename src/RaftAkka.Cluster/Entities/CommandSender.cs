using Akka.Actor;
using Akka.Persistence;

namespace RaftAkka.Cluster.Entities;

/// <summary>The sender of a command, which may wait for an answer. It gets at most one failure.</summary>
internal sealed class CommandSender
{
    private readonly IActorRef _sender;
    private readonly IActorRef _entity;
    private bool _hasFailed;

    private CommandSender(IActorRef sender, IActorRef entity) => (_sender, _entity) = (sender, entity);

    /// <returns>Null if the message is no command, or nobody has sent it.</returns>
    public static CommandSender? Of(object message, IActorRef? sender, IActorRef entity)
    {
        // Akka's own messages are no commands. So two entities never answer each other's failures.
        var assembly = message.GetType().Assembly;
        var isOfAkka = assembly == typeof(Status).Assembly || assembly == typeof(Eventsourced).Assembly;
        return isOfAkka || sender is null or DeadLetterActorRef || sender.IsNobody() || sender.Equals(entity)
            ? null
            : new CommandSender(sender, entity);
    }

    public void Answer(object answer, ActorSystem system)
    {
        // Akka.Remote would drop it, and the caller would wait in vain.
        if (_sender is IActorRefScope { IsLocal: false }
            && RemoteLimit.CheckAnswer(answer, system) is { } failure)
            Fail(failure);
        else
            _sender.Tell(answer, _entity);
    }

    public void Fail(EntityException failure)
    {
        if (!_hasFailed) _sender.Tell(new Status.Failure(failure), _entity);
        _hasFailed = true;
    }
}
