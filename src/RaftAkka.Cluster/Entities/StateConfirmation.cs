using Akka.Actor;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>Judges by the journal whether one incarnation of an entity may act on its state.</summary>
internal sealed class StateConfirmation(ActorHistory history, EventWriter writer, FailureAnswers failures)
{
    private readonly AnswerConfirmations _reads = new(
        ids => Confirmations.ConfirmAsync(history, ids, CancellationToken.None),
        read => writer.RunInTurnAsync(history.Id, read));

    private volatile bool _isBehind;

    // The caller of the handler that has erased an entity without a region; null until that handler's end.
    private volatile IActorRef? _eraser;

    /// <summary>Whether an erase will restart the entity, once it has handled that erase's result.</summary>
    public bool IsErased => history.AwaitsRestart;

    /// <summary>Whether the journal has other events than the state.</summary>
    public bool IsBehind => _isBehind;

    /// <summary>Set from a bounded recovery until a write. Its state lacks events on purpose.</summary>
    public bool ShowsEarlierState { get; set; }

    public void OnEnded(Handling handling)
    {
        if (history.LocalErase == LocalErase.CalledByActor)
            _eraser ??= handling.Caller?.Actor ?? ActorRefs.Nobody;
    }

    /// <summary>Call it from the entity's thread. It never throws.</summary>
    /// <returns>Null if the state is current and the id is new; otherwise the caller's reply.</returns>
    public async Task<object?> FindObjectionAsync(Handling handling, string? commandId)
    {
        Exception? outage = null;
        try
        {
            var found = await _reads.ConfirmAsync(commandId).ConfigureAwait(false);
            var isValid = Judge(found, handling.Caller?.Actor);
            if (commandId is not null && found.StoredIds.Contains(commandId)) return new CommandIsStored();
            if (isValid) return null;
        }
        catch (Exception e)
        {
            outage = e;
        }

        return new Status.Failure(failures.OfUnconfirmedAnswer(outage, handling.HasWritten));
    }

    // An erase of this node does not return while the old state still takes commands. So those commands come
    // before the erase, and an entity that erases itself can answer.
    private bool Judge(Confirmation confirmation, IActorRef? caller)
    {
        if (confirmation.IsCurrent) return true;
        if (ShowsEarlierState && !confirmation.IsErased) return true;

        var erase = confirmation.IsErased ? history.LocalErase : LocalErase.None;
        if (erase == LocalErase.RestartsActor) return true;

        _isBehind = true;
        return erase == LocalErase.CalledByActor && _eraser?.Equals(caller) != false;
    }
}
