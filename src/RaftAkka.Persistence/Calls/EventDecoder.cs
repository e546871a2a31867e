using System.Runtime.Serialization;
using System.Text;
using Akka.Actor;
using Akka.Persistence;
using RaftAkka.Persistence.Formats;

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

    /// <exception cref="SerializationException">The event cannot be read; the message names it.</exception>
    public Persistent Read(ReadOnlySpan<byte> record)
    {
        var stored = EventFields.OfRecord(record, out var name);
        var id = _id.Read(name);
        try
        {
            var fields = new Unpacker(stored.Content);
            if (fields.Number() is var format and not EventEncoder.Format)
                throw new InvalidDataException($"It has format {format}: upgrade RaftAkka.Persistence.");

            var timestamp = fields.Number();
            var (writer, manifest) = (_writer.Read(fields.Bytes()), _adapterManifest.Read(fields.Bytes()));
            return new Persistent(
                payloads.Read(fields, ref _manifest), stored.SequenceNr, id, manifest, isDeleted: false,
                ActorRefs.NoSender, writer, timestamp);
        }
        catch (Exception e)
        {
            throw new SerializationException(
                $"Event {stored.SequenceNr} of \"{id}\" cannot be deserialized: {e.Message}", e);
        }
    }
}
