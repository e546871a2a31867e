using RaftAkka.Protocol;
using RaftAkka.Typed.Json;
using RaftAkka.Typed.Shapes;

namespace RaftAkka.Typed;

/// <summary>A state as it was between two commands, for a snapshot or a digest.</summary>
internal sealed class CapturedState(Action<Stream> write) : ISnapshotSource
{
    /// <summary>Leaves the writing to the background if the state is immutable or is copied.</summary>
    public static CapturedState Of(object state, Shape shape, Action<Stream, object> write, bool mayCopy)
    {
        var kept = shape.IsImmutable ? state : mayCopy ? StateCopy.Of(state, shape) : null;
        if (kept is not null) return new(destination => write(destination, kept));

        var bytes = ChunkBuffer.Collect(buffer => write(buffer.AsStream(), state));
        return new(destination => ChunkBuffer.Copy(bytes, destination));
    }

    public void WriteTo(Stream destination) => write(destination);

    public void Dispose()
    {
    }
}
