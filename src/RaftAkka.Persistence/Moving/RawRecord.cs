using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Settings;

namespace RaftAkka.Persistence.Moving;

/// <summary>A part of a journal as it is stored. Its JSON is one line of an export file.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "type")]
[JsonDerivedType(typeof(RawErase), "erase")]
[JsonDerivedType(typeof(RawEvent), "event"), JsonDerivedType(typeof(RawSnapshot), "snapshot")]
[JsonDerivedType(typeof(RawId), "id"), JsonDerivedType(typeof(RawLastOffset), "lastOffset")]
[JsonDerivedType(typeof(RawHeader), "header"), JsonDerivedType(typeof(RawEnd), "end")]
[JsonDerivedType(typeof(RawGap), "gap"), JsonDerivedType(typeof(RawReminder), "reminder")]
[JsonDerivedType(typeof(RawProjection), "projection"), JsonDerivedType(typeof(RawView), "view")]
[JsonDerivedType(typeof(RawAggregate), "aggregate"), JsonDerivedType(typeof(RawCatalogEntry), "catalog")]
[JsonDerivedType(typeof(RawPauses), "pauses")]
[JsonDerivedType(typeof(RawErasedKeys), "erasedKeys")]
internal abstract record RawRecord
{
    // Strict: a missing, unknown, repeated or null member is an error.
    public static readonly JsonSerializerOptions Json = new(JsonSerializerOptions.Strict)
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        AllowOutOfOrderMetadataProperties = true,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
        Converters = { new HeadersConverter() },
    };

    public static RawRecord? FromJson(JsonElement line) => line.Deserialize<RawRecord>(Json);

    public bool HasHeaders() => this is RawEvent { Headers: not null } or RawReminder { Headers: not null };

    /// <summary>Whether only a journal of feature level 7 can store it.</summary>
    public virtual bool NeedsCatalog() => this is RawCatalogEntry or RawPauses or RawErase or RawErasedKeys
        or RawReminder { Status: not null } or RawReminder { IdempotencyKey: not null };

    /// <summary>One line of UTF-8, without its line break.</summary>
    public byte[] ToJson() => JsonText.EscapeInvisible(JsonSerializer.SerializeToUtf8Bytes(this, Json));
}

/// <summary>An event. <c>Manifest</c> is its serializer's, and the timestamp is in UTC.</summary>
internal sealed record RawEvent(
    long Offset, string PersistenceId, long SequenceNr,
    [property: JsonConverter(typeof(UtcTimeConverter))] DateTime Timestamp, string Writer, string[] Tags,
    string AdapterManifest, int SerializerId, string Manifest, byte[] Payload) : RawRecord
{
    /// <summary>The command id, if this is a command's last event. Only export and import use it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? CommandId { get; init; }

    /// <summary>Null if the event has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EventHeaders? Headers { get; init => field = value is { Count: > 0 } ? value : null; }

    /// <summary>Decodes an item of a page.</summary>
    public static RawEvent Decode(long offset, ReadOnlySpan<byte> record)
    {
        var stored = EventFields.OfRecord(record, out var id);
        Content(stored.Content, EventEncoder.FormatWithHeaders);
        var content = EventContent.Of(stored.Content);
        var value = new Unpacker(content.Value);
        return new(
            offset, Encoding.UTF8.GetString(id), stored.SequenceNr, new(content.Ticks, DateTimeKind.Utc),
            Encoding.UTF8.GetString(content.Writer), EventDecoder.TagsOf(record),
            Encoding.UTF8.GetString(content.AdapterManifest), (int)value.SignedNumber(), value.Text(),
            value.Rest.ToArray())
        {
            Headers = HeaderCodec.Decode(content.Headers),
        };
    }

    public override string ToString() => $"event {SequenceNr} of \"{PersistenceId}\" at offset {Offset}";

    internal static Unpacker Content(ReadOnlySpan<byte> bytes, int formatMax)
    {
        var fields = new Unpacker(bytes);
        return fields.Number() is > 0 and var format && format <= formatMax
            ? fields
            : throw new InvalidDataException(
                "The journal has data in a later format: upgrade RaftAkka.Persistence.");
    }
}

/// <summary>A snapshot. Its timestamp may lack a time zone, as timestamps in SQL tables do.</summary>
internal sealed record RawSnapshot(
    string PersistenceId, long SequenceNr,
    [property: JsonConverter(typeof(SnapshotTimeConverter))] DateTime Timestamp, int SerializerId,
    string Manifest, byte[] Payload) : RawRecord
{
    /// <summary>Loads the newest snapshot up to a sequence number; null if there is none.</summary>
    public static async Task<RawSnapshot?> LoadAsync(
        JournalClient client, string id, long to, CancellationToken token)
    {
        if (await SnapshotCalls.LoadBytesAsync(client, id, new(to), token).ConfigureAwait(false)
            is not var (header, bytes))
            return null;

        var fields = RawEvent.Content(bytes.Span, SnapshotCalls.Format);
        return new(
            id, header.SequenceNr, new(header.Ticks, SnapshotLabel.Unpack(fields.Number()).Kind),
            (int)fields.SignedNumber(), fields.Text(), fields.Rest.ToArray());
    }

    public override string ToString() => $"snapshot {SequenceNr} of \"{PersistenceId}\"";
}

/// <summary>An id that has had events, with its highest sequence number.</summary>
internal sealed record RawId(string PersistenceId, long HighestSequenceNr) : RawRecord
{
    public override string ToString() => $"the highest sequence number of \"{PersistenceId}\"";
}

/// <summary>The highest offset that the journal has assigned. Its event may have been deleted.</summary>
internal sealed record RawLastOffset(long Offset) : RawRecord
{
    public override string ToString() => "the last offset";
}

/// <summary>The offsets that a restore or a recovery has lost: see <see cref="Gap"/>.</summary>
internal sealed record RawGap(long Survived, long Resumed) : RawRecord
{
    public override string ToString() => $"the gap after offset {Survived}";
}

/// <summary>A raw key-value pair of the projections' stored state.</summary>
internal sealed record RawProjection(byte[] Key, byte[] Value) : RawRecord
{
    public override bool NeedsCatalog() => Copying.ProjectionPairs.NeedsCatalog(Key);

    public override string ToString() => $"the projections' record {Convert.ToBase64String(Key)}";
}

/// <summary>A raw key-value pair of the views' stored state.</summary>
internal sealed record RawView(byte[] Key, byte[] Value) : RawRecord
{
    public override string ToString() => $"the views' record {Convert.ToBase64String(Key)}";
}

/// <summary>The first line of a file.</summary>
internal sealed record RawHeader(string Format, int Version) : RawRecord;

/// <summary>The last line of a file, with the hash of all lines before it.</summary>
internal sealed record RawEnd(string Sha256) : RawRecord;
