using Akka.Persistence;
using Akka.Persistence.Journal;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// Encodes events. The value in their <see cref="EventContent"/> is what <see cref="Payloads"/> writes.
/// </summary>
internal sealed class EventEncoder(Payloads payloads, Func<DateTimeOffset> clock)
{
    public const int Format = 1;

    /// <summary>Used only for events with headers, because releases up to 0.7.0 cannot read it.</summary>
    public const int FormatWithHeaders = 2;

    /// <summary>
    /// Appends the events of one atomic write. If it throws, some events may already be in the buffer.
    /// </summary>
    /// <exception cref="ArgumentException">The events exceed a limit.</exception>
    /// <exception cref="Exception">A serializer has failed, or cannot read an event back.</exception>
    public void Write(
        Packer to, IEnumerable<IPersistentRepresentation> events, ReadOnlySpan<byte> headers = default)
    {
        using var tags = new Packer();
        using var content = new Packer();
        var (now, last, bytes) = (clock().UtcTicks, 0L, 0L);
        foreach (var next in events)
        {
            if (next.SequenceNr <= last)
                throw new ArgumentException(
                    $"The event of \"{next.PersistenceId}\" has the sequence number {next.SequenceNr}; "
                    + $"expected more than {last}.");

            last = next.SequenceNr;
            var ticks = next.Timestamp > 0 ? next.Timestamp : now;
            EventContent.WriteStart(
                content.Clear(), ticks, next.WriterGuid ?? "", next.Manifest ?? "", headers);
            var value = Untag(next.Payload, tags.Clear());
            var valueAt = content.Length;
            var payload = payloads.Write(content, value);
            if (bytes + payload.Length > JournalLimits.WriteBytesMax)
                throw TooLarge(next, bytes + payload.Length);

            var start = to.Length;
            EventFields.Write(to, next.SequenceNr, tags.Written, content.Raw(payload).Written);

            // Headers count towards the size limit of one event, but not towards that of the whole write.
            var size = to.Length - start;
            bytes += size - EventContent.BytesAddedBy(headers);
            if (Math.Max(bytes, size) is > JournalLimits.WriteBytesMax and var most)
                throw TooLarge(next, most);

            payloads.RequireReadable(value, payload);
            if (value is not null)
                payloads.Written?.OnWriting(StoredAs.Event, value.GetType(), content.Written[valueAt..]);
        }
    }

    private static object Untag(object payload, Packer tags)
    {
        if (payload is not Tagged tagged) return payload;

        // An actor and an adapter may both add tags.
        var all = tagged.Tags;
        for (payload = tagged.Payload; payload is Tagged inner; payload = inner.Payload)
            all = all.Union(inner.Tags);
        if (all.Count > JournalLimits.TagsMax)
            throw new ArgumentException(
                $"The event has {all.Count} tags; the limit is {JournalLimits.TagsMax}.");

        foreach (var tag in all) tags.Bytes(Packer.Name(tag, "tag", JournalLimits.TagBytesMax));
        return payload;
    }

    private static ArgumentException TooLarge(IPersistentRepresentation last, long bytes) => new(
        $"The write of \"{last.PersistenceId}\" has {bytes} bytes up to event {last.SequenceNr}. The "
        + $"limit of one Persist or PersistAll is {JournalLimits.WriteBytesMax} bytes (2 MiB), with tags "
        + "and manifests. Nothing of it was stored. Persist fewer or smaller events.");
}
