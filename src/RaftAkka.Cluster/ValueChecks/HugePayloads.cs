using Akka.Persistence.Journal;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.ValueChecks;

/// <summary>Recognizes an event or a message that alone exceeds the limit of a write.</summary>
internal static class HugePayloads
{
    /// <summary>Looks at a text or an array, before a serializer has copied it several times.</summary>
    /// <returns>Its length; null unless it is surely too long.</returns>
    public static int? PlainLengthOf(object payload, Payloads payloads)
    {
        if (payload is Tagged tagged) return PlainLengthOf(tagged.Payload, payloads);

        // An application's serializer may compress it.
        var length = (payload as string)?.Length ?? (payload as byte[])?.Length;
        return length > JournalLimits.WriteBytesMax
            && payloads.SerializerOf(payload.GetType()) is var serializer
            && (serializer is TypedValueSerializer
                || serializer.GetType().Namespace?.Split('.')[0] == nameof(Akka))
                ? length
                : null;
    }
}
