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

    /// <summary>
    /// Whether an actor or an import wrote this snapshot, and no takeover has checked it yet.
    /// </summary>
    public bool AwaitsVerdict =>
        Stamp.Label == SnapshotLabel.None && !Enum.IsDefined((SnapshotVerdict)Header.Ticks);

    /// <exception cref="SerializationException">It has a later format.</exception>
    public UnreadSnapshot Open(StoringServices services)
    {
        var fields = new Unpacker(Bytes.Span);
        if (fields.Number() != SnapshotCalls.Format)
            throw new SerializationException("It has a later format: upgrade RaftAkka.Cluster.");

        _ = fields.Number();   // The stamp.
        return new UnreadSnapshot(fields.RestOf(Bytes), services.Codec.Payloads);
    }

    /// <summary>Runs the application's serializer, and throws whatever that throws.</summary>
    public object ReadState(StoringServices services)
    {
        var value = Open(services).Read();
        return services.Type.State.IsInstanceOfType(value)
            ? value
            : throw new SerializationException($"It has a {value?.GetType()}, and no {services.Type.State}.");
    }

    /// <summary>
    /// As <see cref="ReadState"/>, but the actor's class may have had another name, if the aggregate's state
    /// has all its members.
    /// </summary>
    public object ReadActorsState(StoringServices services)
    {
        try
        {
            return ReadState(services);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            return Open(services).ReadAs(services.Type.State);
        }
    }
}
