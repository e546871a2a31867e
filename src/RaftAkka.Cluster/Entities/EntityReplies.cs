using Akka.Actor;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Entities;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// Sends the replies of one incarnation of an entity. A write proves that the entity was up to date, and that
/// its command's id was new. For a reply without a write, this asks the journal first.
/// </summary>
internal sealed class EntityReplies(
    IActorRef entity, EntityValues values, FailureAnswers failures, Func<bool> confirmsAnswers)
{
    private readonly ReplyOrder _order = ReplyOrder.Of(entity);
    private AnswerConfirmations? _confirmations;
    private ActorHistory? _history;
    private volatile bool _isBehind;

    // The caller of the handler that has erased an entity without a region; null until that handler's end.
    private volatile IActorRef? _eraser;

    public ReplyOrder Order => _order;

    /// <summary>Whether an erase will restart the entity, once it has handled that erase's result.</summary>
    public bool IsErased => _history is { AwaitsRestart: true };

    /// <summary>Whether the journal has other events than the state.</summary>
    public bool IsBehind => _isBehind;

    /// <summary>False if the entity's journal is not RaftAkka's.</summary>
    public bool CanConfirm => _confirmations is not null;

    public void OnRecovered()
    {
        if (ActorHistory.OfActor(entity) is not { Offset: not null, Writer: { } writer } history) return;

        _history = history;
        _confirmations = new AnswerConfirmations(
            ids => Confirmations.ConfirmAsync(history, ids, CancellationToken.None),
            read => writer.RunInTurnAsync(history.Id, read));
    }

    public void OnEnded(Handling handling)
    {
        if (_history is { LocalErase: LocalErase.CalledByActor })
            _eraser ??= handling.Caller?.Actor ?? ActorRefs.Nobody;
    }

    /// <summary>Confirms a decision without a write that has no caller. False also in an outage.</summary>
    public async Task<bool> TryConfirmAsync()
    {
        if (_confirmations is null || !confirmsAnswers()) return true;

        var read = _confirmations.ConfirmAsync(commandId: null);
        await ((Task)read).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompletedSuccessfully && Judge(await read.ConfigureAwait(false), caller: null);
    }

    /// <summary>What a handler of that class gets in place of Akka's sender.</summary>
    public IActorRef SenderOf(Handling handling, IActorRef ofAkka, Type entityClass)
    {
        var sender = SenderProxy.Unwrap(ofAkka);
        if (ReplyAddress.IsOfRemoteRequest(sender)) sender = RemoteCaller.For(sender, values);
        if (handling.Caller is null) return sender;

        return SenderIdentity.MattersTo(entityClass) && !_order.HasUnsentFor(sender)
            ? sender
            : _order.KeepOrderFor(sender);
    }

    public void Answer(Handling handling, object answer)
    {
        if (handling.Caller is not { } caller) return;

        caller.HasAnswer = true;
        Send(handling, answer, dependsOnState: true);
    }

    /// <summary>Sends a handler's own failure, as an answer. No other failure follows it.</summary>
    public void Refuse(Handling handling, string reason)
    {
        handling.Caller?.TakeFailure();
        Answer(handling, new Status.Failure(new EntityException(EntityFailure.Refused, reason)));
    }

    /// <summary>Sends a failure that another state of the entity might not give.</summary>
    public void Reject(Handling handling, EntityException failure)
    {
        if (handling.Request.HasStored) failure = FailureAnswers.AfterEarlierWrite(failure);
        if (handling.Caller?.TakeFailure() == true)
            Send(handling, new Status.Failure(failure), dependsOnState: true);
    }

    public void Fail(Handling handling, EntityException failure)
    {
        if (handling.Caller?.TakeFailure() == true)
            Send(handling, new Status.Failure(failure), dependsOnState: false);
    }

    /// <summary>Ends a request of <c>AskEntityAsync</c> without an answer.</summary>
    public void End(Handling handling, EntityMessage outcome)
    {
        if (handling.Caller is { } caller && caller.TakeFailure()) _order.Send(caller.Actor, outcome);
    }

    private void Send(Handling handling, object reply, bool dependsOnState)
    {
        var caller = RemoteCaller.For(handling.Caller!.Actor, values);
        var id = handling.Write is null ? handling.Request.UnstoredId : null;
        var needsJournal = id is not null || (dependsOnState && !handling.HasStored && confirmsAnswers());
        if (!needsJournal || _confirmations is null) _order.Send(caller, reply);
        else _order.SendLater(caller, ConfirmAsync(_confirmations.ConfirmAsync(id), handling, id, reply));
    }

    private async Task<object> ConfirmAsync(
        Task<Confirmation> read, Handling handling, string? id, object reply)
    {
        Exception? outage = null;
        try
        {
            var confirmation = await read.ConfigureAwait(false);
            var isValid = Judge(confirmation, handling.Caller!.Actor);
            if (id is not null && confirmation.StoredIds.Contains(id)) return new CommandIsStored();
            if (isValid) return reply;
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

        var erase = confirmation.IsErased ? _history!.LocalErase : LocalErase.None;
        if (erase == LocalErase.RestartsActor) return true;

        _isBehind = true;
        return erase == LocalErase.CalledByActor && _eraser?.Equals(caller) != false;
    }
}
