using System.Runtime.CompilerServices;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Events;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;

namespace RaftAkka.Persistence.Catalog;

/// <summary>A stored event or message that is not deserialized.</summary>
/// <param name="Type">Its class, whose name is empty if the bytes are corrupt.</param>
/// <param name="Payload">What its serializer has written.</param>
internal readonly record struct StoredValue(StoredType Type, ReadOnlyMemory<byte> Payload)
{
    /// <summary>The offset of an event.</summary>
    public long Offset { get; init; }

    /// <summary>The whole record of an event.</summary>
    public ReadOnlyMemory<byte> Record { get; init; }
}

/// <summary>Reads the journal's events and pending messages without deserializing them.</summary>
internal static class StoredValues
{
    public static async IAsyncEnumerable<StoredValue> ReadEventValuesAsync(
        this JournalClient journal, long after, long through,
        [EnumeratorCancellation] CancellationToken token)
    {
        // Data loss leaves a gap in the offsets, and the journal rejects a position inside it, so start
        // before the gap.
        var gaps = await journal.GapsAsync(token).ConfigureAwait(false);
        after = gaps.ThatTook(after, Source.All)?.Survived ?? after;
        while (after < through)
        {
            var read = new ReadPage(Source.All, default, after, long.MaxValue);
            var page = await journal.QueryAsync(read, token).ConfigureAwait(false);
            foreach (var (offset, record) in page.ReadItems())
                yield return OfEvent(record) with { Offset = offset, Record = record };
            if (page.Reached >= page.Head) break;

            after = page.Reached;
        }
    }

    public static IAsyncEnumerable<StoredValue> ReadMessageValuesAsync(
        this JournalClient journal, CancellationToken token) =>
        journal.ListRemindersAsync([], long.MaxValue, token).Select(one => OfMessage(one.Message));

    public static StoredValue OfEvent(ReadOnlyMemory<byte> record)
    {
        try
        {
            return Of(EventContent.Of(EventFields.OfRecord(record.Span, out _).Content).Value, record);
        }
        catch (InvalidDataException)
        {
            return new StoredValue(new StoredType(0, ""), default);
        }
    }

    private static StoredValue OfMessage(byte[] message)
    {
        try
        {
            return Of(MessageHeaders.Split(message, out _), message);
        }
        catch (InvalidDataException)
        {
            return new StoredValue(new StoredType(0, ""), default);
        }
    }

    // The value must be a suffix of the whole buffer.
    private static StoredValue Of(ReadOnlySpan<byte> value, ReadOnlyMemory<byte> whole)
    {
        var fields = new Unpacker(value);
        var type = StoredType.Of((int)fields.SignedNumber(), fields.Text(), fields.Rest);
        return new StoredValue(type, fields.RestOf(whole));
    }
}
