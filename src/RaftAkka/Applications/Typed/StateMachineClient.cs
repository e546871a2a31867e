using System.Collections;
using System.Text;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Json;

namespace RaftAkka.Typed;

/// <summary>
/// Sends typed commands and queries to a cluster with a <see cref="StateMachine{TState, TCommand, TResult}"/>.
/// Thread-safe. Calls in flight at the same time may take effect in any order.
/// </summary>
/// <remarks>
/// A command ends like one of <see cref="RaftClient"/>: with its result, or with <see
/// cref="CommandNotAppliedException"/>, <see cref="OutcomeUnknownException"/> or <see
/// cref="CallCanceledException"/>; a query with its answer, with <see cref="QueryFailedException"/> or <see
/// cref="CallCanceledException"/>. Both throw <see cref="UnexpectedReplyException"/> if the cluster runs another
/// state machine.
/// </remarks>
/// <typeparam name="TCommand">The type of the commands, as in the state machine.</typeparam>
/// <typeparam name="TResult">The type of their results, as in the state machine.</typeparam>
public class StateMachineClient<TCommand, TResult>
{
    private readonly IRaftClient _raft;
    private readonly IStateMachineCodec _codec;
    private readonly ReadConsistency _reads;

    /// <summary>Creates a client. It does not own <paramref name="raft"/>.</summary>
    /// <param name="raft">The connection to the cluster.</param>
    /// <param name="codec">The state machine's codec; null for <see cref="JsonStateMachineCodec.Default"/>.</param>
    public StateMachineClient(IRaftClient raft, IStateMachineCodec? codec = null)
        : this(raft, codec ?? JsonStateMachineCodec.Default, ReadConsistency.Linearizable)
    {
    }

    private StateMachineClient(IRaftClient raft, IStateMachineCodec codec, ReadConsistency reads)
    {
        ArgumentNullException.ThrowIfNull(raft);
        (_raft, _codec, _reads) = (raft, codec, reads);
    }

    /// <summary>
    /// Returns a client with another consistency for its queries, on the same connection. Commands are not
    /// affected. The call is cheap.
    /// </summary>
    /// <param name="consistency">The consistency of the queries. Default linearizable.</param>
    public StateMachineClient<TCommand, TResult> WithReads(ReadConsistency consistency) => new(_raft, _codec, consistency);

    /// <summary>Executes a command exactly once, even if it has to be sent several times.</summary>
    /// <param name="command">The command.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait. It cannot recall a command that was sent.</param>
    /// <exception cref="ArgumentException">
    /// The codec cannot encode the command, for example because a property is null and its type does not allow that. The
    /// command was not sent.
    /// </exception>
    /// <exception cref="NotSupportedException">The command's bytes do not decode to the same command. It was not sent.</exception>
    public Task<TResult> ExecuteAsync(
        TCommand command, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(command);
        var body = Envelope.Wrap(Encode(command, typeof(TCommand), nameof(command)));
        return ReplyAsync<TResult>(_raft is IChecksCommandClass checking && LacksName(command.GetType())
            ? checking.ExecuteAsync(
                body, CommandTypeCheck.ClassOf(command.GetType()), timeout, order: null, cancellationToken)
            : _raft.ExecuteAsync(body, timeout, cancellationToken));
    }

    /// <summary>Queries the state machine.</summary>
    /// <param name="query">The query.</param>
    /// <param name="timeout">The time limit; null for the client's default.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="ArgumentException">The codec cannot encode the query. It was not sent.</exception>
    /// <exception cref="NotSupportedException">Its bytes do not decode to the same query. It was not sent.</exception>
    public Task<TAnswer> QueryAsync<TAnswer>(
        IQuery<TAnswer> query, TimeSpan? timeout = null, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(query);
        var type = query.GetType();
        var body = Envelope.WrapQuery(type.Name, Encode(query, type, nameof(query)));
        return ReplyAsync<TAnswer>(_raft.QueryAsync(body, _reads, timeout, cancellationToken));
    }

    private byte[] Encode(object request, Type type, string parameter)
    {
        try
        {
            return _codec.EncodeCheckedRequest(request, type);
        }
        catch (ReadBackException e)
        {
            throw new NotSupportedException(
                $"The {request.GetType().Name} would not arrive as it is, and was not sent: {e.Message}", e);
        }
        catch (Exception e)
        {
            throw new ArgumentException(
                $"The {request.GetType().Name} cannot be encoded, and was not sent: {e.Message}", parameter, e);
        }
    }

    // Whether the command's bytes lack its class name, so that the client must check the class itself. A
    // subtype's bytes include its name, which the servers check. Another codec may write names of its own.
    private bool LacksName(Type command) => _codec is JsonStateMachineCodec
        && (command == typeof(TCommand) || !(command.IsSubclassOf(typeof(TCommand)) || IsOwnInterface));

    // A collection is stored as its items, without a name.
    private static bool IsOwnInterface =>
        typeof(TCommand).IsInterface && !typeof(TCommand).IsAssignableTo(typeof(IEnumerable));

    private async Task<T> ReplyAsync<T>(Task<ReadOnlyMemory<byte>> call)
    {
        var reply = await call.ConfigureAwait(false);
        if (reply.Span.StartsWith(Envelope.LostResult.Span))
            throw new UnexpectedReplyException(typeof(T), reply.Span[Envelope.HeaderBytes..]);
        if (!Envelope.TryUnwrap(reply.Span, out var body)) throw new UnexpectedReplyException();

        using var scope = TypeWarnings.Receive(CallTelemetry.TypeWarningsOf(_raft));
        return (T)_codec.DecodeReply(body, typeof(T))!;
    }
}

/// <summary>
/// The cluster runs another state machine than the client expects, or its codec cannot encode the result. A command may
/// have changed the state; the message says what is known.
/// </summary>
public sealed class UnexpectedReplyException : Exception
{
    internal UnexpectedReplyException()
        : base(
            "The cluster's reply does not come from a typed state machine. Is this the address of another cluster, or does its "
            + "machine implement IStateMachine itself? A command may have been applied.")
    {
    }

    internal UnexpectedReplyException(Type result, ReadOnlySpan<byte> reason)
        : base(
            $"The command was applied, but the servers cannot encode its result as {result.Name}. "
            + (reason.IsEmpty ? "Change the type of the result." : Encoding.UTF8.GetString(reason)))
    {
    }
}
