using Akka.Actor;
using Akka.Cluster.Sharding;

namespace RaftAkka.Cluster.Entities;

/// <summary>The caller's side of one command: it checks and sends it, and reads the reply.</summary>
/// <exception cref="EntityException">The command cannot travel between nodes.</exception>
internal sealed class EntityRequest(EntityValues values, object command, IMessageExtractor? extractor)
{
    // Only the entity knows whether the command has travelled, so the reply's address tells it of this.
    private readonly string? _change = values.CheckCommand(command);

    /// <param name="region">Who gets the command.</param>
    /// <param name="timeout">As for <c>Ask</c>, no limit unless it is positive.</param>
    /// <param name="token">Ends the wait.</param>
    public async Task<object> SendAsync(IActorRef region, TimeSpan timeout, CancellationToken token)
    {
        var reply = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var path = ReplyAddress.Create(values.Provider, _change is null ? null : DeliveredType());
        var sender = new ReplyRef(reply, path, values);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        using var ending = limit.Token.Register(() => _ = token.IsCancellationRequested
            ? reply.TrySetCanceled(token)
            : reply.TrySetException(Silence(timeout)));
        if (timeout > TimeSpan.Zero) limit.CancelAfter(timeout);

        values.Provider.RegisterTempActor(sender, path);
        try
        {
            region.Tell(command, sender);
            return Read(await reply.Task.ConfigureAwait(false));
        }
        catch (AskTimeoutException e)
        {
            // The entity has passed on the timeout of a request of its own.
            throw new EntityException(
                EntityFailure.OutcomeUnknown,
                $"The entity has answered a {command.GetType().Name} with a timeout: "
                + $"{FailureAnswers.Reason(e)} The command may still take effect.");
        }
        finally
        {
            values.Provider.UnregisterTempActor(path);
        }
    }

    private Type DeliveredType()
    {
        var content = command is ShardingEnvelope envelope ? envelope.Message : command;
        return (extractor?.EntityMessage(content) ?? content).GetType();
    }

    private object Read(object reply) => reply switch
    {
        SerializedAnswer answer => Read(values.Read(answer)),
        Status.Failure failure => throw failure.Cause ?? UnknownFailure(),
        CommandArrivedChanged => throw new EntityException(
            EntityFailure.Rejected,
            $"The entity is on another node, and has not run the command. {_change} {EntityValues.WayOut}"),
        _ => reply,
    };

    private EntityException UnknownFailure() => new(
        EntityFailure.Faulted,
        $"The entity has answered a {command.GetType().Name} with a Status.Failure that arrived without an "
        + "exception. The command may have stored events.");

    private EntityException Silence(TimeSpan timeout) => new(
        EntityFailure.OutcomeUnknown,
        $"The entity has not answered a {command.GetType().Name} within {timeout.TotalSeconds} s. "
        + "The command may still take effect."
        + (_change is null ? "" : $" It does not reach another node as it was sent: {_change}"));

    /// <summary>Checks an answer on the thread that sends it, before a later command can change it.</summary>
    private sealed class ReplyRef(TaskCompletionSource<object> reply, ActorPath path, EntityValues values)
        : FutureActorRef<object>(reply, path, values.Provider)
    {
        protected override void TellInternal(object? message, IActorRef sender)
        {
            try
            {
                if (message is not (EntityMessage or Status.Failure { Cause: EntityException }))
                    values.CheckLocalAnswer(message);
            }
            catch (EntityException e)
            {
                // An exception that cannot be serialized still says more than that fact.
                if (message is not Status.Failure) message = new Status.Failure(e);
            }

            base.TellInternal(message, sender);
        }
    }
}
