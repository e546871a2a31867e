using System.Runtime.Serialization;
using System.Text;
using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.AkkaInternals;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Cluster.Aggregates.Storing;

/// <summary>Converts events as the journal's plugin does: with its adapters, tags and serializers.</summary>
internal sealed class EventCodec(Payloads payloads, EventAdapters adapters, TimeProvider clock)
{
    // All aggregates use the same writer id. Two instances may correctly take turns writing one aggregate,
    // but Akka's replay filter drops the events of a writer that reappears after another writer.
    private const string Writer = "aggregate";

    private readonly EventEncoder _encoder = new(payloads, clock.GetUtcNow);

    public Payloads Payloads => payloads;

    public static bool IsOfAggregate(ReadOnlySpan<byte> record) =>
        Ascii.Equals(EventContent.Of(EventFields.OfRecord(record, out _).Content).Writer, Writer);

    /// <summary>Encodes new events, and applies them as a replay will.</summary>
    public (byte[] Bytes, object State) EncodeAndApply(
        Aggregate aggregate, string persistenceId, CommittedState before, List<object> events,
        ReadOnlySpan<byte> headers = default)
    {
        if (events is []) return ([], before.Value);

        using Packer all = new(), record = new();
        _encoder.Write(
            all, events.Select((one, at) => Adapt(one, persistenceId, before.NextNumber + at)), headers);
        var (decoder, state) = (new EventDecoder(payloads), before.Value);
        for (var written = new Unpacker(all.Written); written.HasMore;)
        {
            record.Clear().Text(persistenceId).Raw(EventFields.Read(ref written).Whole);
            var decoded = decoder.Decode(record.Written);
            if (decoded.IsMended)
                throw new SerializationException(
                    "A new event only reads back with the event mender. Correct its type or serializer.");
            state = Apply(aggregate, state, decoded.OrThrow());
        }

        return (all.ToArray(), state);
    }

    /// <param name="aggregate">Provides <c>Apply</c>.</param>
    /// <param name="state">The state before the event.</param>
    /// <param name="stored">Null if the application's upcaster has dropped the event.</param>
    public object Apply(Aggregate aggregate, object state, IPersistentRepresentation? stored)
    {
        if (stored is null) return state;

        foreach (var one in PartsOf(stored)) state = aggregate.Fold(state, one);
        return state;
    }

    /// <summary>The events that the event adapters produce from a stored event.</summary>
    public IEnumerable<object> PartsOf(IPersistentRepresentation stored) =>
        adapters.Get(stored.Payload.GetType()).FromJournal(stored.Payload, stored.Manifest).Events;

    private IPersistentRepresentation Adapt(object value, string persistenceId, long sequenceNr)
    {
        var adapter = adapters.Get(value.GetType());
        return PersistentEvents.Create(
            adapter.ToJournal(value), sequenceNr, persistenceId, adapter.Manifest(value), Writer);
    }
}
