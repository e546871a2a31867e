using System.Runtime.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Snapshots;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>A snapshot with all its bytes.</summary>
internal sealed record StoredSnapshot(SnapshotHeader Header, ReadOnlyMemory<byte> Bytes)
{
    public long SequenceNr => Header.SequenceNr;

    public SnapshotStamp Stamp => SnapshotStamp.Of(Bytes.Span);

    /// <summary>Runs the application's serializer, and throws whatever that throws.</summary>
    public object ReadState(StoringServices services)
    {
        var fields = new Unpacker(Bytes.Span);
        if (fields.Number() != SnapshotCalls.Format)
            throw new SerializationException("It has a later format: upgrade RaftAkka.Cluster.");

        var label = SnapshotLabel.Unpack(fields.Number()).Label;
        var value = new UnreadSnapshot(label, fields.RestOf(Bytes), services.Codec.Payloads).Read();
        return services.Type.State.IsInstanceOfType(value)
            ? value
            : throw new SerializationException($"It has a {value?.GetType()}, and no {services.Type.State}.");
    }
}
