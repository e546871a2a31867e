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
    private readonly HeldAnswers _held = new(ReplyOrder.Of(entity));
    private bool _isInterrupted;

    public ReplyOrder Order => _order;

    /// <summary>Null during the recovery, and if the entity's journal is not RaftAkka's.</summary>
    public StateConfirmation? Confirmation { get; private set; }

    public void OnRecovered()
    {
        if (ActorHistory.OfActor(entity) is { Offset: not null, Writer: { } writer } history)
            Confirmation = new StateConfirmation(history, writer, failures);
    }

    public void OnEnded(Handling handling)
    {
        EndHolding(handling);
        Confirmation?.OnEnded(handling);
    }

    /// <summary>Confirms a decision without a write that has no caller. False also in an outage.</summary>
    public async Task<bool> TryConfirmAsync(Handling handling) =>
        Confirmation is null || !confirmsAnswers()
        || await Confirmation.FindObjectionAsync(handling, commandId: null).ConfigureAwait(false) is null;

    /// <summary>Asks the journal before a handler runs. If it must not run, this tells the caller.</summary>
    public async Task<bool> MayRunAsync(Handling handling)
    {
        var id = handling.Request.UnstoredId;
        var objection = await Confirmation!.FindObjectionAsync(handling, id).ConfigureAwait(true);
        if (objection is not null) SendLast(handling, objection, needsConfirmation: false);
        return objection is null && !_isInterrupted;
    }

    /// <summary>What a handler of that class gets in place of Akka's sender.</summary>
    public IActorRef SenderOf(Handling handling, IActorRef ofAkka, Type entityClass)
    {
        var sender = SenderProxy.Unwrap(ofAkka);
        if (ReplyAddress.IsOfRemoteRequest(sender)) sender = RemoteCaller.For(sender, values);
        if (handling.Caller is null) return sender;
        if (values.Settings.PreservesSenderIdentity && !_order.HasUnsentFor(sender)) return sender;

        var retrying = RetryingCaller.For(sender, handling.Request);
        if (retrying is SenderProxy) return _order.KeepOrderFor(retrying);

        var needsProxy = _order.HasUnsentFor(sender) || !SenderIdentity.MattersTo(entityClass);
        return needsProxy ? _order.LastingProxyOf(sender) : sender;
    }

    /// <summary>Sends an answer that no write follows.</summary>
    public void Answer(Handling handling, object answer)
    {
        if (handling.Caller is not { } caller) return;

        Release(handling);
        caller.HasAnswer = true;
        Send(handling, answer, NeedsConfirmation(handling, dependsOnState: true));
    }

    /// <summary>Keeps an answer until <see cref="Release"/>, or until the outcome of its write.</summary>
    public void Hold(Handling handling, object answer)
    {
        if (handling.Caller is not { } caller) return;

        // An actor may get further messages through another reference, such as that of a subscriber. Programs
        // rely on their order wherever the answer needs no confirmation, so such an answer is not held.
        var mustNotWait = !ReplyAddress.IsOfAnyAsk(caller.Actor)
            && !NeedsConfirmation(handling, dependsOnState: true);
        _order.ReleaseHeld = () => Release(handling);
        caller.HasAnswer = true;
        _held.Add(CallerOf(handling), answer);
        if (mustNotWait || _isInterrupted) Release(handling);
    }

    /// <summary>Call it when the handler's code has returned, or has come to an <c>await</c>.</summary>
    public void Release(Handling handling)
    {
        if (_held.IsEmpty || _order.AwaitsWrite) return;

        handling.HasReleasedAnswer = true;
        SendHeld(handling);
    }

    public void OnWriteBegun() => _order.AwaitsWrite = !_isInterrupted;

    public void OnWriteStored(Handling handling)
    {
        Confirmation?.ShowsEarlierState = false;
        _order.AwaitsWrite = false;
        if (!_held.IsEmpty) SendHeld(handling);
    }

    /// <summary>Without a held answer, the application's own code may still choose the reply.</summary>
    public void OnWriteFailed(Handling handling, EntityException failure)
    {
        if (!_held.IsEmpty) Fail(handling, failure);
        _order.AwaitsWrite = false;
    }

    /// <summary>Call it when the incarnation ends. The entity's hooks can still answer.</summary>
    public void OnInterrupted(Handling handling)
    {
        _isInterrupted = true;
        EndHolding(handling);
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
        SendLast(handling, new Status.Failure(failure), NeedsConfirmation(handling, dependsOnState: true));
    }

    public void Fail(Handling handling, EntityException failure) =>
        SendLast(handling, new Status.Failure(failure), NeedsConfirmation(handling, dependsOnState: false));

    /// <summary>Ends a request of <c>AskEntityAsync</c> without an answer.</summary>
    public void End(Handling handling, EntityMessage outcome) =>
        SendLast(handling, outcome, needsConfirmation: false);

    private static string? IdToLookUp(Handling handling) =>
        handling.Write is null ? handling.Request.UnstoredId : null;

    private IActorRef CallerOf(Handling handling) =>
        RetryingCaller.For(RemoteCaller.For(handling.Caller!.Actor, values), handling.Request);

    private bool NeedsConfirmation(Handling handling, bool dependsOnState) =>
        Confirmation is not null
        && (IdToLookUp(handling) is not null || (dependsOnState && !handling.HasStored && confirmsAnswers()));

    private void EndHolding(Handling handling)
    {
        Release(handling);
        _order.ReleaseHeld = null;
        if (_order.AwaitsWrite) OnWriteFailed(handling, failures.OfStopDuringWrite());
    }

    private void SendHeld(Handling handling) => _held.Release(
        answer => ReplyAsync(handling, answer, NeedsConfirmation(handling, dependsOnState: true)));

    // An answer without a write stays valid, as in a handler that answers with its own error and rethrows.
    private void SendLast(Handling handling, object reply, bool needsConfirmation)
    {
        Release(handling);
        var isExpected = handling.Caller?.TakeFailure() == true;
        if (!_held.IsEmpty) _held.Replace(ReplyAsync(handling, reply, needsConfirmation));
        else if (isExpected) Send(handling, reply, needsConfirmation);
    }

    private void Send(Handling handling, object reply, bool needsConfirmation)
    {
        if (needsConfirmation) _order.SendLater(CallerOf(handling), ConfirmAsync(handling, reply));
        else _order.Send(CallerOf(handling), reply);
    }

    private Task<object> ReplyAsync(Handling handling, object reply, bool needsConfirmation) =>
        needsConfirmation ? ConfirmAsync(handling, reply) : Task.FromResult(reply);

    private async Task<object> ConfirmAsync(Handling handling, object reply) =>
        await Confirmation!.FindObjectionAsync(handling, IdToLookUp(handling)).ConfigureAwait(false) ?? reply;
}
