using System.Buffers;
using System.IO.Pipelines;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed.Json;

/// <summary>Bytes in memory, without the copies and the limit of one growing array.</summary>
internal static class ChunkBuffer
{
    public static ReadOnlySequence<byte> Collect(Action<PipeWriter> write)
    {
        var pipe = new Pipe(new PipeOptions(pauseWriterThreshold: 0));
        write(pipe.Writer);
        pipe.Writer.Complete();
        return pipe.Reader.TryRead(out var all) ? all.Buffer : default;
    }

    /// <summary>Only a state can be so large that chunks are worth their cost.</summary>
    public static ReadOnlySequence<byte> Collect(ValueRole role, Action<IBufferWriter<byte>> write)
    {
        if (role == ValueRole.State) return Collect(write);

        var buffer = new ArrayBufferWriter<byte>();
        write(buffer);
        return new(buffer.WrittenMemory);
    }

    public static ReadOnlySequence<byte> ReadAll(Stream from) => Collect(to => from.CopyTo(to.AsStream()));

    public static Stream Open(ReadOnlySequence<byte> bytes) => PipeReader.Create(bytes).AsStream();

    public static void Copy(ReadOnlySequence<byte> bytes, Stream destination)
    {
        foreach (var part in bytes) destination.Write(part.Span);
    }
}
