using System.Buffers.Binary;
using System.Text;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;

namespace RaftAkka.Persistence.Decisions;

/// <summary>The idempotency key of a command to an aggregate.</summary>
/// <param name="Text">The caller's key, or a random text.</param>
/// <param name="Expiry">
/// Null for a caller's key. A key that the library has generated says itself when it expires, in ticks, so
/// the journal can forget it and still reject a late attempt.
/// </param>
internal readonly record struct CommandKey(string Text, long? Expiry = null)
{
    /// <summary>Begins the <see cref="Name"/> of a generated key. UTF-8 has no such byte.</summary>
    public const byte GeneratedMark = 0xFE;

    /// <exception cref="InvalidDataException">The bytes are no key.</exception>
    public static CommandKey Read(ref Unpacker fields)
    {
        var text = fields.Bytes();
        CommandIdText.Check(text);
        var expiry = fields.Number(StoredReminder.TicksMax);
        return new CommandKey(Encoding.UTF8.GetString(text), expiry == 0 ? null : expiry);
    }

    public Packer WriteTo(Packer fields) => fields.Text(Text).Number(Expiry ?? 0);

    /// <summary>Its bytes in the state, where generated keys lie in the order of their expiry.</summary>
    public byte[] Name()
    {
        if (Expiry is not { } expiry) return Encoding.UTF8.GetBytes(Text);

        Span<byte> time = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(time, expiry);
        return [GeneratedMark, .. time, .. Encoding.UTF8.GetBytes(Text)];
    }
}
