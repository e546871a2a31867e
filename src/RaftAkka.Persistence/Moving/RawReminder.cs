using System.Globalization;
using System.Text.Json.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// A reminder: see <see cref="StoredReminder"/>. The token is a string, because a JSON number cannot hold it
/// exactly.
/// </summary>
internal sealed record RawReminder(
    string Recipient, string Key, string Token,
    [property: JsonConverter(typeof(UtcTimeConverter))] DateTime Due, TimeSpan? Interval, int Attempts,
    [property: JsonConverter(typeof(UtcTimeConverter))] DateTime? LastAttempt,
    [property: JsonConverter(typeof(UtcTimeConverter))] DateTime NextAttempt,
    string? PersistenceId, int SerializerId, string Manifest, byte[] Payload) : RawRecord
{
    /// <summary>Null if the message has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EventHeaders? Headers { get; init => field = value is { Count: > 0 } ? value : null; }

    /// <summary>Null unless the message is failing, is parked, or was parked for an erasure.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public RawStatus? Status { get; init; }

    /// <summary>The <see cref="StoredReminder.Identity"/> in hexadecimal digits; null without one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? IdempotencyKey { get; init; }

    public static RawReminder Of(StoredReminder stored)
    {
        // Delivery lanes are not copied, so a message that waits in one is reset to its due time and queues
        // again.
        var next = stored.Status?.Step == LaneStep.Waiting ? stored.Due : stored.Next;
        var message = new Unpacker(MessageHeaders.Split(stored.Message, out var headers));
        return new(
            stored.Recipient, stored.Key, $"{stored.Token:x16}", Utc(stored.Due),
            stored.Interval == 0 ? null : new TimeSpan(stored.Interval), stored.Attempts,
            stored.Claimed == 0 ? null : Utc(stored.Claimed), Utc(next), stored.Writer,
            (int)message.SignedNumber(), message.Text(), message.Rest.ToArray())
        {
            Headers = HeaderCodec.Decode(headers),
            Status = stored.Status is { IsCopied: true } status ? RawStatus.Of(status) : null,
            IdempotencyKey = stored.Identity?.ToString("x32", null),
        };
    }

    /// <summary>The <see cref="ReminderEdit"/> that imports it.</summary>
    /// <exception cref="InvalidDataException">The journal cannot keep it as it is.</exception>
    public byte[] ToEdit()
    {
        using var message = new Packer();
        var stored = new StoredReminder(Recipient, Key)
        {
            Token = long.TryParse(Token, NumberStyles.HexNumber, null, out var token) ? token : 0,
            Identity =
                UInt128.TryParse(IdempotencyKey, NumberStyles.HexNumber, null, out var key) ? key : null,
            Due = Due.Ticks,
            Interval = Interval?.Ticks ?? 0,
            Attempts = Attempts,
            Claimed = LastAttempt?.Ticks ?? 0,
            Next = NextAttempt.Ticks,
            Writer = PersistenceId,
            Status = Status?.ToStatus(),
            Message = MessageHeaders.Join(
                HeaderCodec.Encode(Headers ?? EventHeaders.Empty),
                message.Number(SerializerId).Text(Manifest).Raw(Payload).ToArray()),
        };
        var edit = ReminderEdit.Encode([new ReminderEdit(ReminderAction.Import, stored)]);
        ReminderEdit.ReadAll(edit);
        return Of(stored).ToJson().AsSpan().SequenceEqual(ToJson()) ? edit : throw new InvalidDataException(
            "Its token needs 16 hexadecimal digits, its idempotency key 32, and its interval a length. "
            + "Correct it.");
    }

    // JournalCopy uses this text as the record's key, so quotes in names are escaped to keep it unique.
    public override string ToString() => MessageKeys.IsMessage(Key)
        ? $"the message \"{Escaped(Key)}\" to \"{Escaped(Recipient)}\""
        : $"the reminder \"{Escaped(Key)}\" of \"{Escaped(Recipient)}\"";

    private static string Escaped(string name) => System.Text.Json.JsonEncodedText.Encode(name).Value;

    private static DateTime Utc(long ticks) => new(ticks, DateTimeKind.Utc);
}

/// <summary>The failures of a message: see <see cref="MessageStatus"/>.</summary>
internal sealed record RawStatus(
    int Failures, string Error, [property: JsonConverter(typeof(UtcTimeConverter))] DateTime ErrorTime,
    bool IsParked)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int ParkedAtErase { get; init; }

    public static RawStatus Of(MessageStatus status) =>
        new(status.Failures, status.Error, new(status.ErrorTime, DateTimeKind.Utc), status.IsParked)
        {
            ParkedAtErase = status.ParkedAtErase,
        };

    public MessageStatus ToStatus() => new()
    {
        Failures = Failures,
        Error = Error,
        ErrorTime = ErrorTime.Ticks,
        IsParked = IsParked,
        ParkedAtErase = ParkedAtErase,
    };
}

/// <summary>The paused deliveries: see <see cref="Pauses"/>.</summary>
internal sealed record RawPauses(bool All, string[] Classes, string[] Projections) : RawRecord
{
    /// <summary>The name of the <see cref="PauseCause"/>; null if an operator paused them.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }

    public static RawPauses Of(Pauses pauses) =>
        new(pauses.IsAll, [.. pauses.Classes], [.. pauses.Projections])
        {
            Cause = pauses.Cause switch
            {
                PauseCause.Restore => "restore",
                PauseCause.Copy => "copy",
                _ => null,
            },
        };

    /// <exception cref="InvalidDataException">The journal cannot keep it as it is.</exception>
    public Pauses ToPauses() =>
        Classes.Concat(Projections).All(name => name is not null) && (All || Classes is not [])
            ? Pauses.Decode(new Pauses(All, Classes, Projections) { Cause = ReadCause() }.Encode())
            : throw new InvalidDataException("It needs a pause, and texts as names. Correct it.");

    public override string ToString() => "the paused deliveries";

    private PauseCause ReadCause() => Cause switch
    {
        null => PauseCause.Operator,
        "restore" => PauseCause.Restore,
        "copy" => PauseCause.Copy,
        _ => throw new InvalidDataException("Its cause is neither restore nor copy. Correct it."),
    };
}
