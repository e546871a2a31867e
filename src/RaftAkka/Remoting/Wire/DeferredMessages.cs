using System.Runtime.CompilerServices;
using Akka.Actor;
using RaftAkka.AkkaInternals;
using RaftAkka.Protocol.Messages.Clients;
using RaftAkka.Protocol.Messages.Peers;

namespace RaftAkka.Wire;

/// <summary>
/// The sending side of <see cref="Splicing"/>. Akka's endpoint writer serializes a message and writes its
/// frame in one call. So the message waits in a field of that thread, and the transport encodes it into its
/// send buffers. No other caller of the serializer gets a placeholder. Thread-safe.
/// </summary>
internal sealed class DeferredMessages
{
    private const string WriterType = "Akka.Remote.EndpointWriter";

    // If Akka drops the message instead, this thread's next frame clears the field.
    [ThreadStatic]
    private static (IActorContext Writer, DeferredMessage Message)? _waiting;

    private static long _lastNumber;

    private readonly ConditionalWeakTable<IActorContext, object?> _stoppedWriters = [];
    private volatile bool _isOn;

    /// <summary>Whether large messages get placeholders.</summary>
    public bool IsOn => _isOn;

    /// <summary>The number of endpoint writers that get whole messages.</summary>
    public int StoppedWriters => _stoppedWriters.Count();

    /// <summary>
    /// Call only if every transport of the actor system calls <see cref="Take"/> for each frame.
    /// </summary>
    public void Start() => _isOn = true;

    /// <summary>
    /// From now on, the current endpoint writer gets whole messages. It ends with its connection. Trying
    /// again sooner would cost a pause of the writer for each refused frame.
    /// </summary>
    public void StopForCurrentWriter()
    {
        if (CurrentActor.Context is { } writer) _stoppedWriters.TryAdd(writer, null);
    }

    /// <returns>The message's placeholder; null if the serializer has to encode the message.</returns>
    public byte[]? TryDefer(object message)
    {
        var size = IsOn ? DeferredMessage.SizeOf(message) : 0;
        if (size is < Splicing.MessageBytesMin or > WireLimits.MessageBytesMax
            || CurrentActor.Context is not { Props.Type.FullName: WriterType } writer
            || _stoppedWriters.TryGetValue(writer, out _))
            return null;

        var placeholder = new byte[1 + sizeof(long)];
        BitConverter.TryWriteBytes(placeholder.AsSpan(1), Interlocked.Increment(ref _lastNumber));
        _waiting = (writer, new DeferredMessage(message, (int)size, placeholder));
        return placeholder;
    }

    /// <summary>
    /// Takes the message that the current actor has deferred since its last frame; null for none.
    /// </summary>
    public static DeferredMessage? Take()
    {
        if (_waiting is not var (writer, message)) return null;

        _waiting = null;
        return writer == CurrentActor.Context ? message : null;
    }
}

/// <summary>A message that is not encoded yet.</summary>
/// <param name="Message">The message.</param>
/// <param name="Bytes">The size of its encoding.</param>
/// <param name="Placeholder">The bytes that Akka has got for it.</param>
internal readonly record struct DeferredMessage(object Message, int Bytes, byte[] Placeholder)
{
    /// <summary>The size of an encoded message; 0 for the types that are never deferred.</summary>
    public static long SizeOf(object message) => message switch
    {
        AppendEntries append => AppendCodec.SizeOf(append),
        InstallSnapshot chunk => SnapshotCodec.SizeOf(chunk),
        SendCommands commands => BatchHead.Of(commands).SizeWith(commands.Payload.Length),
        SendQueries queries => BatchHead.Of(queries).SizeWith(queries.Payload.Length),
        BatchResults results => BatchCodec.SizeOf(results),
        _ => 0,
    };

    public void WriteTo(ref ProtoWriter writer)
    {
        switch (Message)
        {
            case AppendEntries append: AppendCodec.Write(ref writer, append); break;
            case InstallSnapshot chunk: SnapshotCodec.Write(ref writer, chunk); break;
            case SendCommands batch: BatchHead.Of(batch).Write(ref writer, batch.Payload.Span); break;
            case SendQueries queries: BatchHead.Of(queries).Write(ref writer, queries.Payload.Span); break;
            case BatchResults results: BatchCodec.Write(ref writer, results); break;
        }
    }
}
