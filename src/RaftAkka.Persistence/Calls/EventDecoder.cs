using System.Runtime.Serialization;
using System.Text;
using Akka.Persistence;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Mending;

namespace RaftAkka.Persistence.Calls;

/// <summary>Decodes the records of one replay or query: see <see cref="EventEncoder"/>.</summary>
internal sealed class EventDecoder(Payloads payloads)
{
    private RepeatedText _id;
    private RepeatedText _writer;
    private RepeatedText _adapterManifest;
    private RepeatedText _manifest;

    public static long SequenceNrOf(ReadOnlySpan<byte> record) =>
        EventFields.OfRecord(record, out _).SequenceNr;

    public static string[] TagsOf(ReadOnlySpan<byte> record)
    {
        var all = new List<string>();
        for (var tags = new Unpacker(EventFields.OfRecord(record, out _).Tags); tags.HasMore;)
            all.Add(Encoding.UTF8.GetString(tags.Bytes()));
        return [.. all];
    }

    /// <param name="record">One that has been decoded without a failure.</param>
    public static EventHeaders HeadersOf(ReadOnlySpan<byte> record) =>
        EventFields.OfRecord(record, out _).Content is [EventEncoder.FormatWithHeaders, ..] content
            ? HeaderCodec.Decode(EventContent.Of(content).Headers)
            : EventHeaders.Empty;

    /// <returns>Null if the event mender has returned none.</returns>
    /// <exception cref="SerializationException">The event cannot be read; the message names it.</exception>
    public IPersistentRepresentation? Read(ReadOnlySpan<byte> record) => Decode(record).OrThrow();

    /// <summary>Deserializes an event, and asks the event mender if that fails.</summary>
    public DecodedEvent Decode(ReadOnlySpan<byte> record)
    {
        var stored = EventFields.OfRecord(record, out var name);
        var id = _id.Read(name);
        try
        {
            var content = EventContent.Of(stored.Content);
            var header = new Header(
                id, stored.SequenceNr, content.Ticks, _writer.Read(content.Writer),
                _adapterManifest.Read(content.AdapterManifest));
            return Deserialize(header, new Unpacker(content.Value));
        }
        catch (Exception e)
        {
            return Failed(new DecodeFailure(id, stored.SequenceNr, $"{e.Message.TrimEnd('.')}.", e));
        }
    }

    private static DecodedEvent Failed(DecodeFailure failure) => new(Event: null, IsMended: false, failure);

    private static DecodedEvent Unmended(UnreadableEvent unreadable, string cure) => Failed(new DecodeFailure(
        unreadable.PersistenceId, unreadable.SequenceNr, $"{unreadable.Error.Message.TrimEnd('.')}. {cure}",
        unreadable.Error));

    // A lack of memory passes, so the mender must not replace or drop the event for it.
    private DecodedEvent Deserialize(Header header, Unpacker fields)
    {
        try
        {
            var payload = payloads.Read(fields, ref _manifest)
                ?? throw new SerializationException("The serializer returns null.");
            return new DecodedEvent(header.With(payload), IsMended: false, Failure: null);
        }
        catch (Exception e) when (!MemoryLack.HasCaused(e))
        {
            var type = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
            var unreadable = new UnreadableEvent(
                header.Id, header.SequenceNr, type.Serializer, type.Name, fields.Rest.ToArray(), e);
            return Mend(header, unreadable with { Reader = payloads.OldClasses });
        }
    }

    private DecodedEvent Mend(Header header, UnreadableEvent unreadable)
    {
        if (payloads.Mender is not { } mend)
            return Unmended(unreadable, "Deploy a release that reads it, or mends it with WithEventMender.");

        try
        {
            var mended = mend(unreadable) is { } payload ? header.With(payload) : null;
            return new DecodedEvent(mended, IsMended: true, Failure: null);
        }
        catch (Exception e) when (e == unreadable.Error)
        {
            return Unmended(unreadable, "Deploy a release that reads it, or whose event mender knows it.");
        }
        catch (Exception e)
        {
            var reason = $"The event mender has thrown {e.GetType().Name}: {e.Message.TrimEnd('.')}. Correct "
                + $"the mender. The serializer's error is: {unreadable.Error.Message.TrimEnd('.')}.";
            return Failed(new DecodeFailure(header.Id, header.SequenceNr, reason, e) { IsOfMender = true });
        }
    }

    private readonly record struct Header(
        string Id, long SequenceNr, long Timestamp, string Writer, string AdapterManifest)
    {
        public IPersistentRepresentation With(object payload) =>
            PersistentEvents.Create(payload, SequenceNr, Id, AdapterManifest, Writer, Timestamp);
    }
}
