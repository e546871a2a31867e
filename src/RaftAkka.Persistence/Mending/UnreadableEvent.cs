using System.Runtime.Serialization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace RaftAkka.Persistence.Mending;

/// <summary>A stored event that its serializer cannot read, as an event mender gets it.</summary>
/// <param name="PersistenceId">The event's persistence id.</param>
/// <param name="SequenceNr">The event's sequence number.</param>
/// <param name="SerializerId">The id of the serializer that wrote it. Akka's JSON has 1.</param>
/// <param name="Manifest">
/// That serializer's manifest. Akka's JSON has none, so it is the class that the JSON names, such as
/// <c>Shop.Placed, Shop</c>.
/// </param>
/// <param name="Bytes">What the serializer wrote. A typed value is not always JSON.</param>
/// <param name="Error">What it throws. Throw this for an event that the mender does not know.</param>
public sealed record UnreadableEvent(
    string PersistenceId, long SequenceNr, int SerializerId, string Manifest, ReadOnlyMemory<byte> Bytes,
    Exception Error)
{
    /// <summary>Null if the application has made this instance itself.</summary>
    internal OldClassReader? Reader { get; init; }

    /// <summary>Reads the event as its old class, with the converters of the system's serializer.</summary>
    /// <typeparam name="T">
    /// A class of any name with the members that the event had when it was written. Subtypes, members of
    /// type object, and all nested classes of Akka's JSON are still found by their stored names.
    /// </typeparam>
    /// <exception cref="SerializationException">A class cannot hold a stored member.</exception>
    /// <exception cref="NotSupportedException">It is neither a typed value nor Akka's JSON.</exception>
    /// <exception cref="InvalidOperationException">
    /// The actor system lacks the serializer, or this instance does not come from an actor system.
    /// </exception>
    public T As<T>()
    {
        var reader = Reader ?? throw new InvalidOperationException(
            "This UnreadableEvent was made with its constructor, so it has no serializers. Test the mender "
            + "with StoredSamples, or use AsJson.");
        return (T)reader.Read(typeof(T), SerializerId, Manifest, Bytes.ToArray());
    }

    /// <summary>Reads the event as plain JSON, without any class. Each call returns a new tree.</summary>
    /// <remarks>
    /// Akka's JSON comes as it is stored. In a typed value that was stored by its fields, numbers and
    /// booleans are strings, a dictionary is an array of pairs, and shared objects are repeated. Events of
    /// one class can have either form, so prefer <see cref="As{T}"/>. A member of type object keeps its
    /// stored value in a string.
    /// </remarks>
    /// <exception cref="JsonException">
    /// The bytes are invalid, or repeating the shared objects takes more than 4 MiB or 256 levels.
    /// </exception>
    /// <exception cref="NotSupportedException">It is neither a typed value nor Akka's JSON.</exception>
    public JsonNode AsJson() => EventJson.Read(SerializerId, Bytes);

    /// <summary>Compares the public members, wherever the two instances come from.</summary>
    public bool Equals(UnreadableEvent? other) => other is not null && Members().Equals(other.Members());

    /// <inheritdoc/>
    public override int GetHashCode() => Members().GetHashCode();

    private (string, long, int, string, ReadOnlyMemory<byte>, Exception) Members() =>
        (PersistenceId, SequenceNr, SerializerId, Manifest, Bytes, Error);
}
