using System.Runtime.CompilerServices;

namespace RaftAkka.Client;

/// <summary>The task of a <see cref="ClientCall"/>. Completing it may run the caller's code.</summary>
internal interface ICallOutcome
{
    void SetResult(ReadOnlyMemory<byte> request, ReadOnlyMemory<byte> reply);

    void SetException(Exception exception);
}

/// <summary>Decodes a state machine's reply, or throws the exception that the caller gets.</summary>
/// <param name="request">The command or query; empty if its buffer was rented.</param>
/// <param name="reply">The state machine's result.</param>
internal delegate T ReplyDecoder<out T>(ReadOnlyMemory<byte> request, ReadOnlyMemory<byte> reply);

/// <summary>A task for the reply's bytes.</summary>
internal sealed class BytesOutcome(TaskCreationOptions options)
    : TaskCompletionSource<ReadOnlyMemory<byte>>(options), ICallOutcome
{
    public void SetResult(ReadOnlyMemory<byte> request, ReadOnlyMemory<byte> reply) => SetResult(reply);
}

/// <summary>
/// A task for the decoded reply. It ends like that of an async method that awaits the bytes and decodes them,
/// but needs neither that method's state nor a second task.
/// </summary>
internal sealed class DecodedOutcome<T> : ICallOutcome
{
    private readonly ReplyDecoder<T> _decode;

    // Unlike a TaskCompletionSource, the builder cancels its task with the original CallCanceledException.
    private AsyncTaskMethodBuilder<T> _builder = AsyncTaskMethodBuilder<T>.Create();

    public DecodedOutcome(ReplyDecoder<T> decode)
    {
        _decode = decode;
        _ = _builder.Task;   // The builder creates it at the first access, which is not thread-safe.
    }

    public Task<T> Task => _builder.Task;

    public void SetResult(ReadOnlyMemory<byte> request, ReadOnlyMemory<byte> reply)
    {
        T decoded;
        try
        {
            decoded = _decode(request, reply);
        }
        catch (Exception e)
        {
            SetException(e);
            return;
        }

        _builder.SetResult(decoded);
    }

    public void SetException(Exception exception) => _builder.SetException(exception);
}
