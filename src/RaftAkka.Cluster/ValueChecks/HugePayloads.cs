using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>Recognizes an event or a message that alone exceeds the limit of a write.</summary>
internal static class HugePayloads
{
    /// <summary>Checks a string or a byte array before a serializer copies it several times.</summary>
    /// <returns>Its length if it is certainly too long; otherwise null.</returns>
    public static int? PlainLengthOf(object payload, Payloads payloads)
    {
        if (payload is Tagged tagged) return PlainLengthOf(tagged.Payload, payloads);

        // Only typed values and Akka's serializers count, because an application's serializer may compress
        // it.
        var length = (payload as string)?.Length ?? (payload as byte[])?.Length;
        return length > JournalLimits.WriteBytesMax
            && payloads.SerializerOf(payload.GetType()) is var serializer
            && (serializer is TypedValueSerializer
                || serializer.GetType().Namespace?.Split('.')[0] == nameof(Akka))
                ? length
                : null;
    }
}
