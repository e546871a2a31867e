using System.Globalization;
using System.Text.Json.Serialization;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Moving;

/// <summary>A reminder: see <see cref="StoredReminder"/>. JSON's numbers cannot hold its token.</summary>
internal sealed record RawReminder(
    string Recipient, string Key, string Token, DateTime Due, TimeSpan? Interval, int Attempts,
    DateTime? LastAttempt, DateTime NextAttempt, string? PersistenceId, int SerializerId, string Manifest,
    byte[] Payload) : RawRecord
{
    /// <summary>Null if the message has none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public EventHeaders? Headers { get; init => field = value is { Count: > 0 } ? value : null; }

    public static RawReminder Of(StoredReminder stored)
    {
        var message = new Unpacker(MessageHeaders.Split(stored.Message, out var headers));
        return new(
            stored.Recipient, stored.Key, $"{stored.Token:x16}", Utc(stored.Due),
            stored.Interval == 0 ? null : new TimeSpan(stored.Interval), stored.Attempts,
            stored.Claimed == 0 ? null : Utc(stored.Claimed), Utc(stored.Next), stored.Writer,
            (int)message.SignedNumber(), message.Text(), message.Rest.ToArray())
        {
            Headers = HeaderCodec.Decode(headers),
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
            Due = Due.Ticks,
            Interval = Interval?.Ticks ?? 0,
            Attempts = Attempts,
            Claimed = LastAttempt?.Ticks ?? 0,
            Next = NextAttempt.Ticks,
            Writer = PersistenceId,
            Message = MessageHeaders.Join(
                HeaderCodec.Encode(Headers ?? EventHeaders.Empty),
                message.Number(SerializerId).Text(Manifest).Raw(Payload).ToArray()),
        };
        var edit = ReminderEdit.Encode([new ReminderEdit(ReminderAction.Import, stored)]);
        ReminderEdit.ReadAll(edit);
        return Of(stored).ToJson().AsSpan().SequenceEqual(ToJson()) ? edit : throw new InvalidDataException(
            "Its token needs 16 hexadecimal digits, its times UTC, and its interval a length. Correct it.");
    }

    // A copy tells records apart by this text, so the quotes in names are escaped.
    public override string ToString() => $"the reminder \"{Escaped(Key)}\" of \"{Escaped(Recipient)}\"";

    private static string Escaped(string name) => System.Text.Json.JsonEncodedText.Encode(name).Value;

    private static DateTime Utc(long ticks) => new(ticks, DateTimeKind.Utc);
}
