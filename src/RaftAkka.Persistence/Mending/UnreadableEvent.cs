namespace RaftAkka.Persistence.Mending;

/// <summary>A stored event that its serializer cannot read, as an event mender gets it.</summary>
/// <param name="PersistenceId">The event's persistence id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="SerializerId">The id of the serializer that wrote it. Akka's JSON has 1.</param>
/// <param name="Manifest">
/// That serializer's manifest. Akka's JSON has none, so it is the class that the JSON names, such as
/// <c>Shop.Placed, Shop</c>.
/// </param>
/// <param name="Bytes">What the serializer wrote.</param>
/// <param name="Error">What it throws. Throw this for an event that the mender does not know.</param>
public sealed record UnreadableEvent(
    string PersistenceId, long SequenceNr, int SerializerId, string Manifest, ReadOnlyMemory<byte> Bytes,
    Exception Error);
