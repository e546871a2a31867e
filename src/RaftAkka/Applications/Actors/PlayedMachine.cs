using System.Collections.Concurrent;
using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Protocol;
using RaftAkka.Typed;
using Envelope = RaftAkka.Typed.Envelope;

namespace RaftAkka.Actors;

/// <summary>
/// Decodes the calls of a typed client for an actor, and encodes its replies. It is also that client's codec,
/// to learn the types of the queries: their bytes only have a name.
/// </summary>
internal sealed class PlayedMachine<TCommand, TResult>(IActorRef actor, IStateMachineCodec codec)
    : IRaftClient, IStateMachineCodec
{
    private readonly ConcurrentDictionary<string, Type> _types = new(StringComparer.Ordinal);

    public Task<ReadOnlyMemory<byte>> ExecuteAsync(
        ReadOnlyMemory<byte> command, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        var request = codec.DecodeRequest(command.Span[Envelope.HeaderBytes..], typeof(TCommand))!;
        return AskAsync(new PlayedCall(request, typeof(TResult), IsQuery: false), timeout, cancellationToken);
    }

    public Task<ReadOnlyMemory<byte>> QueryAsync(
        ReadOnlyMemory<byte> query, ReadConsistency consistency, TimeSpan? timeout,
        CancellationToken cancellationToken)
    {
        if (!Envelope.TryUnwrapQuery(query.Span, out var name, out var body)
            || QueryTypes.AnswerOf(_types[name]) is not { } answer)
            throw new NotSupportedException($"The query {name} must implement exactly one IQuery<T>.");

        var request = codec.DecodeRequest(body, _types[name])!;
        return AskAsync(new PlayedCall(request, answer, IsQuery: true), timeout, cancellationToken);
    }

    public byte[] EncodeRequest(object request, Type type) =>
        codec.EncodeRequest(request, _types[type.Name] = type);

    public byte[] Encode(object? value, Type type) => codec.Encode(value, type);

    public object? DecodeRequest(ReadOnlySpan<byte> request, Type type) => codec.DecodeRequest(request, type);

    public object? DecodeReply(ReadOnlySpan<byte> reply, Type type) => codec.DecodeReply(reply, type);

    public void CheckState(Type type) => codec.CheckState(type);

    public void WriteState(Stream destination, object state, Type type) =>
        codec.WriteState(destination, state, type);

    public object ReadState(Stream snapshot, Type type) => codec.ReadState(snapshot, type);

    private async Task<ReadOnlyMemory<byte>> AskAsync(
        PlayedCall call, TimeSpan? timeout, CancellationToken token)
    {
        var result = await call.AskAsync(actor, timeout, token).ConfigureAwait(false);
        return Envelope.Wrap(codec.Encode(result, call.ResultType));
    }
}
