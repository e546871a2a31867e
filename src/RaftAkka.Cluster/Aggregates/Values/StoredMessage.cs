using System.Runtime.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Mending;

namespace RaftAkka.Cluster.Aggregates.Values;

/// <summary>Reads a pending message or reminder, which an earlier release may have stored.</summary>
internal static class StoredMessage
{
    /// <summary>Finds the class by its stored name, and so runs no converter and no upcaster.</summary>
    /// <returns>Null if this process has no class with that name.</returns>
    public static Type? FindClass(byte[] bytes, Payloads payloads)
    {
        try
        {
            var fields = new Unpacker(MessageHeaders.Split(bytes, out _));
            return StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest).FindClass(payloads);
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Asks the application's upcaster if the serializer fails, as for an event.</summary>
    /// <param name="bytes">The message, as the journal has it.</param>
    /// <param name="persistenceId">That of the recipient.</param>
    /// <param name="payloads">Has the serializers and the upcaster.</param>
    /// <exception cref="Exception">It is unreadable, so it must stay pending.</exception>
    public static object Read(byte[] bytes, string persistenceId, Payloads payloads)
    {
        var fields = new Unpacker(MessageHeaders.Split(bytes, out _));
        try
        {
            var manifest = default(RepeatedText);
            return payloads.Read(fields, ref manifest)
                ?? throw new SerializationException("The serializer returns null.");
        }
        catch (Exception e) when (payloads.Mender is { } mend && !MemoryLack.HasCaused(e))
        {
            var type = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
            var unreadable = new UnreadableEvent(
                persistenceId, SequenceNr: 0, type.Serializer, type.Name, fields.Rest.ToArray(), e);
            return mend(unreadable with { Reader = payloads.OldClasses }) ?? throw new SerializationException(
                $"The upcaster has returned null for the stored '{type.Name}', but an upcaster cannot drop a "
                + "message. Let it return a message that has a handler.",
                e);
        }
    }
}
