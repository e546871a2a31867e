using System.Text;
using Akka.Actor;
using Akka.Cluster.Sharding;
using RaftAkka.Cluster.AkkaInternals;
using RaftAkka.Persistence.Entities;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Cluster.Entities;

/// <summary>The caller's side of one command: it checks and sends it, and reads the reply.</summary>
/// <exception cref="EntityException">The command cannot travel between nodes.</exception>
internal sealed class EntityRequest(EntityValues values, IActorRef region, object command)
{
    public CommandRoute Route { get; } = new(region, command);

    private readonly (SerializedCommand Serialized, string? Change) _check = values.CheckCommand(command);

    // Only the entity knows whether the command has travelled, so the reply's address tells it of this.
    private string? Change => _check.Change;

    /// <summary>As for <c>Ask</c>, a timeout that is not positive means no limit.</summary>
    public static CancellationTokenSource LimitOf(TimeSpan timeout, CancellationToken token)
    {
        var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
        if (timeout > TimeSpan.Zero) limit.CancelAfter(timeout);
        return limit;
    }

    public CommandWithId With(EntityCommandId id)
    {
        var delivered = Route.Delivered;
        var isAsChecked = ReferenceEquals(delivered, command);
        return new(id.Value, delivered) { Serialized = isAsChecked ? _check.Serialized : null };
    }

    /// <summary>Sends the command once, as it is.</summary>
    public async Task<object> SendAsync(TimeSpan timeout, CancellationToken token)
    {
        using var limit = LimitOf(timeout, token);
        try
        {
            return await ReadAsync(Attempt(command, retries: false, limit.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
            when (limit.IsCancellationRequested && !token.IsCancellationRequested)
        {
            throw Silence(timeout);
        }
    }

    /// <summary>Sends the command or its envelope from an address of its own.</summary>
    /// <returns>A task for <see cref="ReadAsync"/>. Such tasks end in the order of their replies.</returns>
    public Task<object> Attempt(object message, bool retries, CancellationToken token)
    {
        if (message is ShardingEnvelope { Message: CommandWithId inner } envelope)
        {
            // The caller's own envelope was checked with its entity id.
            var idBytes = Encoding.UTF8.GetByteCount(inner.Id)
                + (command is ShardingEnvelope ? 0 : Encoding.UTF8.GetByteCount(envelope.EntityId));
            values.CheckSizeWithIds(inner.Command, _check.Serialized.Bytes.Length, idBytes);
        }

        var reply = new TaskCompletionSource<object>(TaskCreationOptions.RunContinuationsAsynchronously);
        var changed = Change is null ? null : Route.Delivered.GetType();
        var path = ReplyAddress.Create(values.Provider, changed, retries);
        var sender = new ReplyRef(reply, path, values);
        sender.Register();
        token.UnsafeRegister(_ => sender.Abandon(token), null);
        region.Tell(message, sender);
        return reply.Task;
    }

    public async ValueTask<object> ReadAsync(Task<object> attempt)
    {
        try
        {
            return Read(await attempt.ConfigureAwait(false));
        }
        catch (AskTimeoutException e)
        {
            // The entity has passed on the timeout of a request of its own.
            throw new EntityException(
                EntityFailure.OutcomeUnknown,
                $"The entity has answered a {command.GetType().Display()} with a timeout: "
                + $"{FailureAnswers.Reason(e)} The command may still take effect.");
        }
    }

    private object Read(object reply) => reply switch
    {
        SerializedAnswer answer => Read(values.Read(answer)),
        AnswerAfterWrite marked => new AnswerAfterWrite(Read(marked.Answer)),
        Status.Failure failure => throw failure.Cause ?? UnknownFailure(),
        CommandArrivedChanged => throw new EntityException(
            EntityFailure.Rejected,
            $"The entity is on another node, and has not run the command. {Change} {EntityValues.WayOut}"),
        _ => reply,
    };

    private EntityException UnknownFailure() => new(
        EntityFailure.Faulted,
        $"The entity has answered a {command.GetType().Display()} with a Status.Failure that arrived without "
        + "an exception. The command may have stored events.");

    public EntityException Silence(TimeSpan timeout) => new(
        EntityFailure.OutcomeUnknown,
        $"The entity has not answered a {command.GetType().Display()} within {timeout.TotalSeconds} s. "
        + "The command may still take effect."
        + (Change is null ? "" : $" It does not reach another node as it was sent: {Change}"));

    /// <summary>Checks an answer on the thread that sends it, before a later command can change it.</summary>
    private sealed class ReplyRef(TaskCompletionSource<object> reply, ActorPath path, EntityValues values)
        : AskRef(reply, path, values.Provider)
    {
        private readonly TaskCompletionSource<object> _reply = reply;

        public void Abandon(CancellationToken token)
        {
            if (_reply.TrySetCanceled(token)) Unregister();
        }

        protected override object? OnReply(object? message)
        {
            Unregister();
            try
            {
                var answer = message is AnswerAfterWrite marked ? marked.Answer : message;
                if (answer is not (EntityMessage or Status.Failure { Cause: EntityException }))
                    values.CheckLocalAnswer(answer);
            }
            catch (EntityException e)
            {
                // An exception that cannot be serialized still says more than that fact.
                if (message is not Status.Failure) message = new Status.Failure(e);
            }

            return message;
        }
    }
}
