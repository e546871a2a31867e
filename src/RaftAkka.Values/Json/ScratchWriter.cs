using System.Buffers;
using System.Text.Json;

namespace RaftAkka.Typed.Json;

/// <summary>
/// A JSON writer with its buffer, which a thread uses again for its next value. Most values are far smaller
/// than those two objects.
/// </summary>
internal sealed class ScratchWriter
{
    private const int KeptBytesMax = 8 * 1024;

    // Null while it is in use, because a converter may write another value.
    [ThreadStatic]
    private static ScratchWriter? _idle;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    private ScratchWriter(JsonWriterOptions options) => Json = new Utf8JsonWriter(_buffer, options);

    public Utf8JsonWriter Json { get; }

    /// <summary>The output of <see cref="Json"/>.</summary>
    public IBufferWriter<byte> Buffer => _buffer;

    /// <summary>Takes this thread's writer, or a new one. After an exception, just drop it.</summary>
    public static ScratchWriter Take(JsonWriterOptions options)
    {
        (var idle, _idle) = (_idle, null);
        return idle?.Json.Options is { } own && own.Encoder == options.Encoder
            && own.MaxDepth == options.MaxDepth && own.SkipValidation == options.SkipValidation
                ? idle
                : new ScratchWriter(options);
    }

    /// <summary>Ends the use of the flushed writer. The caller owns the result.</summary>
    public ReadOnlySequence<byte> Finish()
    {
        if (_buffer.Capacity > KeptBytesMax) return new(_buffer.WrittenMemory);

        var bytes = _buffer.WrittenSpan.ToArray();
        _buffer.Clear();
        Json.Reset();
        _idle = this;
        return new(bytes);
    }
}
