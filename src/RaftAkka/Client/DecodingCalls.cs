using System.Runtime.InteropServices;
using RaftAkka.Platform;
using RaftAkka.Protocol;

namespace RaftAkka.Client;

/// <summary>
/// Calls that return a decoded reply, for the clients of state machines. With a <see cref="RaftClient"/>,
/// such a call has one task. Any other client gets an ordinary call.
/// </summary>
internal static class DecodingCalls
{
    /// <summary>Executes a command, and takes over its buffer.</summary>
    public static Task<T> ExecuteAsync<T>(
        this IRaftClient raft, RequestBuffer command, ReplyDecoder<T> decode, TimeSpan? timeout,
        CancellationToken cancellationToken) =>
        raft is RaftClient { DecodesReplies: true } client
            ? client.CallAsync(ClientCallKind.Command, command, default, decode, timeout, cancellationToken)
            : DecodeAsync(
                command.Bytes, raft.ExecuteAsync(command.Bytes, timeout, cancellationToken), decode);

    /// <summary>Sends a query. The decoded reply may refer to the query's bytes.</summary>
    public static Task<T> QueryAsync<T>(
        this IRaftClient raft, byte[] query, ReadConsistency consistency, ReplyDecoder<T> decode,
        TimeSpan? timeout, CancellationToken cancellationToken) =>
        raft is RaftClient { DecodesReplies: true } client && Enum.IsDefined(consistency)
            ? client.CallAsync(
                ClientCallKind.Query, new(query), consistency, decode, timeout, cancellationToken)
            : DecodeAsync(query, raft.QueryAsync(query, consistency, timeout, cancellationToken), decode);

    /// <summary>Decodes the reply of an ordinary call.</summary>
    public static async Task<T> DecodeAsync<T>(
        ReadOnlyMemory<byte> request, Task<ReadOnlyMemory<byte>> call, ReplyDecoder<T> decode) =>
        decode(request, await call.ConfigureAwait(false));
}

/// <summary>The bytes of a command or query.</summary>
/// <param name="Bytes">The bytes.</param>
/// <param name="IsRented">Whether they return to the pool when the call has its result.</param>
internal readonly record struct RequestBuffer(Memory<byte> Bytes, bool IsRented = false)
{
    /// <summary>
    /// Returns a buffer that the caller must fill completely. It is rented only if no code of the application
    /// gets to see it: a fake or a wrapper of the client may keep a command.
    /// </summary>
    public static RequestBuffer For(IRaftClient raft, int length) =>
        raft is RaftClient { DecodesReplies: true }
            ? new(BufferPool.Rent(length).AsMemory(0, length), IsRented: true)
            : new(GC.AllocateUninitializedArray<byte>(length));

    public static void Return(ReadOnlyMemory<byte> rented)
    {
        if (MemoryMarshal.TryGetArray(rented, out var segment)) BufferPool.Return(segment.Array!);
    }
}
