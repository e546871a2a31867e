using System.Buffers.Binary;
using System.Collections.Concurrent;
using RaftAkka.Digests;
using RaftAkka.Protocol;
using RaftAkka.Telemetry;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;
using RaftAkka.UserCode;

namespace RaftAkka.Typed;

/// <summary>
/// A replicated state machine with typed commands, results, queries and state. The codec converts them to
/// bytes, and makes snapshots of <see cref="State"/>. Clients use <see cref="StateMachineClient{TCommand,
/// TResult}"/>. For each type of query, implement <see cref="IQueryHandler{TQuery, TAnswer}"/>.
/// </summary>
/// <remarks>
/// <para>
/// The contract of <see cref="IStateMachine"/> applies: every server applies the same commands in the same
/// order, so use no clock, no random numbers and no I/O. Everything that a command changes must be in <see
/// cref="State"/>, because a restored server has nothing else.
/// </para>
/// <para>
/// Upgrades: a leader refuses commands that its version of the application cannot decode. If a newer leader has
/// accepted one, older servers cannot skip it, because the servers would differ: they still store entries and vote,
/// but apply nothing more and answer no queries until they run the newer version. So release a new type of
/// command, or a new property of one, in two steps: first servers that can decode it, and after all of them run,
/// clients that send it.
/// </para>
/// </remarks>
/// <typeparam name="TState">The type of the state.</typeparam>
/// <typeparam name="TCommand">The type of the commands, often an abstract record with one subtype for each.</typeparam>
/// <typeparam name="TResult">The type of their results.</typeparam>
public abstract class StateMachine<TState, TCommand, TResult>
    : IStateMachine, ICommandValidator, IStateDigest, ILossAware, IHasTypeWarnings, IKnowsCommandType,
    IHashesResults
    where TState : notnull
{
    // Caches each class's determinism error, or null, because the simulator creates thousands of machines.
    private static readonly ConcurrentDictionary<Type, string?> ReadClasses = new();

    private readonly Shape _shape;
    private readonly IStateMachineCodec _codec;
    private readonly IReadOnlyDictionary<string, QueryCall> _queries;
    private readonly TypeWarnings _warnings = new();
    private readonly ResultHashes _results = new();

    /// <summary>Creates the state machine with its first state.</summary>
    /// <param name="initial">The state before the first command; the same on every server.</param>
    /// <param name="codec">The codec; null for <see cref="JsonStateMachineCodec.Default"/>.</param>
    /// <exception cref="NotSupportedException">
    /// A snapshot would not contain the whole state, two types of queries have the same name, or <see
    /// cref="Apply"/> reads a clock or a random number without <see cref="AllowNonDeterministicAttribute"/>.
    /// </exception>
    protected StateMachine(TState initial, IStateMachineCodec? codec = null)
    {
        (State, _codec) = (initial, codec ?? JsonStateMachineCodec.Default);
        _shape = (_codec as JsonStateMachineCodec)?.ShapeOf(typeof(TState))
            ?? ShapeCatalog.Foreign.Of(typeof(TState));
        _codec.CheckState(typeof(TState));
        CheckInitialState();
        if (ReadClasses.GetOrAdd(GetType(), FindVaryingValue) is { } mistake)
            throw new NotSupportedException(mistake);

        _queries = QueryCall.AllOf(this);
    }

    /// <summary>
    /// The state: the content of snapshots. Commands change it, or replace it with a new one.
    /// </summary>
    /// <remarks>
    /// <para>
    /// If the type is immutable (records with <c>init</c> or read-only properties, strings, numbers, and the
    /// collections of <c>System.Collections.Immutable</c>), a snapshot is written in the background while
    /// commands replace the state. Choose this for large states.
    /// </para>
    /// <para>
    /// Otherwise, its mutable parts are copied between two commands, and commands wait until then.
    /// </para>
    /// </remarks>
    public TState State { get; protected set; }

    // Null with an application's own codec. Its bytes may not be canonical, so a difference between servers
    // is only reported.
    string? IStateDigest.DigestFormat => field ??= _shape.Catalog.IsForeign ? null : ValueHash.FormatOf(_shape);

    TypeWarnings IHasTypeWarnings.TypeWarnings => _warnings;

    ResultHashes IHashesResults.Results => _results;

    string IKnowsCommandType.CommandType { get; } = CommandTypeCheck.NameOf(typeof(TCommand));

    /// <summary>Applies a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="context">Its time and its place in the log.</param>
    /// <returns>
    /// The result for the client. Report invalid input as a result: an exception stops all servers, because all
    /// of them apply this command.
    /// </returns>
    public abstract TResult Apply(TCommand command, CommandContext context);

    /// <summary>
    /// Called after a restore or a forced recovery, before any new command. Clients may remember numbers,
    /// such as ids, that the state has lost and must not issue again. The rules of <see cref="Apply"/> also
    /// hold here, and a crash can cause a second call. By default, it does nothing.
    /// </summary>
    /// <param name="context">The new leader's time, and the place in the log.</param>
    protected virtual void OnLoss(CommandContext context)
    {
    }

    string? ICommandValidator.Validate(ReadOnlySpan<byte> command)
    {
        if (!Envelope.TryUnwrap(command, out var body)) return null;   // The client gets a refusal as the result.

        using var scope = TypeWarnings.Receive(_warnings);
        return _codec.DecodeRequest(body, typeof(TCommand)) is TCommand ? null : $"it is no {typeof(TCommand).Name}";
    }

    ReadOnlyMemory<byte> IStateMachine.Apply(in CommittedCommand command)
    {
        if (command.LossTime is { } time)
        {
            OnLoss(new(command.Index, DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(time)));
            return default;
        }

        if (!Envelope.TryUnwrap(command.Body.Span, out var body)) return Envelope.Refusal;

        var result = Apply(Decode(body, command.Index), new CommandContext(command.Index, command.Time));
        _results.Add(command, result, typeof(TResult));
        try
        {
            return Envelope.Wrap(_codec.EncodeCheckedReply(result, typeof(TResult), Strictness.Lenient));
        }
        catch (Exception e)
        {
            // The command is already applied, and throwing would stop every server, so send the error to the
            // client.
            return Envelope.WrapLost(UserFailure.Describe(e));
        }
    }

    ReadOnlyMemory<byte> IStateMachine.Query(ReadOnlyMemory<byte> query)
    {
        if (!Envelope.TryUnwrapQuery(query.Span, out var name, out var body)) return Envelope.Refusal;
        if (!_queries.TryGetValue(name, out var call))
            throw new NotSupportedException(
                $"{GetType().Name} does not answer the query {name}. It answers: {string.Join(", ", _queries.Keys)}. If newer "
                + "servers do, upgrade this one.");

        using var scope = TypeWarnings.Receive(_warnings);
        return Envelope.Wrap(call.Answer(_codec, body));
    }

    ISnapshotSource IStateMachine.CaptureSnapshot() => CapturedState.Of(State, _shape, WriteSnapshot, !_shape.Catalog.IsForeign);

    // Hashing a mutable object is several times faster than copying it.
    ISnapshotSource IStateDigest.CaptureDigest() =>
        CapturedState.Of(State, _shape, WriteDigest, mayCopy: !_shape.Catalog.IsForeign && !_shape.HasManyMutableParts);

    void IStateMachine.Restore(Stream snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);

        Span<byte> header = stackalloc byte[Envelope.HeaderBytes];
        if (snapshot.ReadAtLeast(header, header.Length, throwOnEndOfStream: false) < header.Length
            || !header.SequenceEqual(Envelope.Header))
            throw new InvalidDataException(
                $"The snapshot starts with {Convert.ToHexString(header)}, so it is not one of {GetType().Name}. Does this "
                + "cluster's data belong to another state machine?");

        try
        {
            using var scope = TypeWarnings.Receive(_warnings);
            State = (TState)_codec.ReadState(snapshot, typeof(TState));
        }
        catch (Exception e) when (e is not IOException)
        {
            throw new InvalidDataException(
                $"The snapshot's state cannot be decoded as {typeof(TState).Name}: {e.Message} "
                + UndecodableCommandException.Cure, e);
        }
    }

    private string? FindVaryingValue(Type machine)
    {
        Func<TCommand, CommandContext, TResult> apply = Apply;
        Action<CommandContext> onLoss = OnLoss;
        var values = Types.Walk([typeof(TState), typeof(TCommand)], type => type.GenericTypeArguments)
            .Where(type => !type.IsOfDotNet());
        return new ReplayedCode(machine, values.Select(type => type.Assembly))
            .FindVaryingValue(
                [apply.Method, onLoss.Method], "Use context.Time, or put the value into the command.");
    }

    private void CheckInitialState()
    {
        if (!_shape.Catalog.IsForeign && new StateCheck().Find(_shape, State) is { } loss)
            throw new NotSupportedException($"Servers could differ: {loss.Describe(typeof(TState))}");

        try
        {
            WriteSnapshot(Stream.Null, State);
        }
        catch (NotSupportedException e)
        {
            throw new NotSupportedException($"A snapshot cannot hold the state: {e.Message}", e);
        }
    }

    private void WriteSnapshot(Stream destination, object state)
    {
        destination.Write(Envelope.Header);
        _codec.WriteCheckedState(destination, state, typeof(TState));
    }

    private void WriteDigest(Stream destination, object state)
    {
        Span<byte> digest = stackalloc byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(digest, DeepStack.Run(() => ValueHash.Of(state, _shape)));
        destination.Write(digest);
    }

    private TCommand Decode(ReadOnlySpan<byte> body, LogIndex index)
    {
        try
        {
            using var scope = TypeWarnings.Receive(_warnings);
            return (TCommand)(_codec is JsonStateMachineCodec json
                ? json.Decode(new(body.ToArray()), typeof(TCommand), new(ValueRole.Request))
                : _codec.DecodeRequest(body, typeof(TCommand)))!;
        }
        catch (Exception e)
        {
            throw new UndecodableCommandException(index, typeof(TCommand), e);
        }
    }
}
