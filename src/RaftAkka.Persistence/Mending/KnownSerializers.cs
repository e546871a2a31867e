namespace RaftAkka.Persistence.Mending;

/// <summary>The journal knows the bytes of two serializers: typed values and Akka's JSON.</summary>
internal static class KnownSerializers
{
    /// <summary>The id of Akka's default serializer.</summary>
    public const int AkkaJson = 1;

    public static NotSupportedException Unknown(int serializer) => new(
        $"The event has the serializer {serializer}, which is neither typed values nor Akka's JSON. "
        + "Decode its bytes with that serializer's library.");
}
