using Akka.Actor;
using Akka.Dispatch;
using Akka.Dispatch.MessageQueues;

namespace RaftAkka.Persistence.AkkaInternals;

/// <summary>
/// Gives access to the mailbox and behaviour of a local actor. Values for the same actor are equal across its
/// restarts. Dequeue messages, invoke the actor and change its behaviour only on its own thread.
/// </summary>
internal readonly record struct LocalCell
{
    private readonly ActorCell _cell;

    private LocalCell(ActorCell cell) => _cell = cell;

    public IActorRef Self => _cell.Self;

    public IActorRef Parent => _cell.Parent;

    public Props Props => _cell.Props;

    public ExtendedActorSystem System => (ExtendedActorSystem)_cell.System;

    public bool IsTerminated => _cell.IsTerminated;

    public IMessageQueue Queue => _cell.Mailbox!.MessageQueue;

    public int NumberOfMessages => _cell.NumberOfMessages;

    public object? CurrentMessage => _cell.CurrentMessage;

    public ActorTaskScheduler TaskScheduler => _cell.TaskScheduler;

    /// <returns>Null unless the reference points to a local actor whose mailbox has been created.</returns>
    public static LocalCell? Of(IActorRef? actor) =>
        actor is ActorRefWithCell { Underlying: ActorCell cell } ? new LocalCell(cell) : null;

    /// <summary>Lets the actor handle a message now, ahead of its mailbox.</summary>
    public void Invoke(Envelope envelope) => _cell.Invoke(envelope);

    public void Become(Receive behaviour) => _cell.Become(behaviour);

    public void BecomeStacked(Receive behaviour) => _cell.BecomeStacked(behaviour);

    public void UnbecomeStacked() => _cell.UnbecomeStacked();

    public void Stop() => _cell.Stop();
}
