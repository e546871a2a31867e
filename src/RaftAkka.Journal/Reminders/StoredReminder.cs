using System.Buffers.Binary;
using System.Text;
using System.Text.Unicode;
using RaftAkka.Persistence.Formats;

namespace RaftAkka.Persistence.Reminders;

/// <summary>
/// A reminder as servers see it. Times are ticks in UTC, and only clients read the message.
/// </summary>
/// <param name="Recipient">An actor's name; or a shard type's name, a slash, and an entity's id.</param>
/// <param name="Key">Tells the reminders of one recipient apart.</param>
internal sealed record StoredReminder(string Recipient, string Key)
{
    // The flags that follow the recipient and the key. Release 0.8.0 knows only the first one.
    private const int HasWriter = 1, HasStatus = 2, HasIdentity = 4;
    private const int IdentityBytes = 16;

    /// <summary>The last time that a <see cref="DateTime"/> holds. Sums of two do not overflow.</summary>
    public static readonly long TicksMax = DateTime.MaxValue.Ticks;

    /// <summary>A random number that distinguishes it from reminders it replaces, even after a
    /// restore.</summary>
    public long Token { get; init; }

    /// <summary>
    /// Its idempotency key, which is derived from its cause. It is null unless a decision has scheduled it,
    /// or a projection has sent it, at level 7. The same identity can occur again after a restore, so it
    /// cannot replace the token.
    /// </summary>
    public UInt128? Identity { get; init; }

    public long Due { get; init; }

    /// <summary>0 if it does not repeat.</summary>
    public long Interval { get; init; }

    /// <summary>The number of claims since it is due.</summary>
    public int Attempts { get; init; }

    /// <summary>The time of the last of those claims; 0 if there is none.</summary>
    public long Claimed { get; init; }

    /// <summary>The time from which it can be claimed: the due time, or the end of its back-off.</summary>
    public long Next { get; init; }

    /// <summary>The serialized message, as <c>Payloads</c> writes it.</summary>
    public byte[] Message { get; init; } = [];

    /// <summary>The persistence id whose write has scheduled it; null if there is none.</summary>
    public string? Writer { get; init; }

    /// <summary>
    /// The trace context of the aggregate's decision that has scheduled it; usually empty. It is not part of
    /// <c>WriteBody</c>, so only the state and the answer to <c>ReadMessages</c> have it.
    /// </summary>
    public byte[] Trace { get; init; } = [];

    /// <summary>Null if nothing but claims has happened to it, and always before feature level 7.</summary>
    public MessageStatus? Status { get; init; }

    /// <summary>Whether it has a part that only feature level 7 knows, and only an import may send.</summary>
    public bool NeedsLevelOfCatalog => Status is not null || Identity is not null;

    /// <summary>The number of its claims since the last outcome of a run.</summary>
    public int OpenClaims => Attempts - (Status?.SettledClaims ?? 0);

    /// <summary>Its failures and open claims. A claim that has ended in a wait does not count.</summary>
    public long CountedAttempts => (long)OpenClaims + (Status?.Failures ?? 0);

    /// <summary>The queue's name: the recipient without an entity's id. Nodes claim reminders by
    /// queue.</summary>
    public string Queue => Recipient.IndexOf('/', StringComparison.Ordinal) is >= 0 and var slash
        ? Recipient[..(slash + 1)]
        : Recipient;

    /// <summary>The id that has sent or scheduled it, even if that id is erased.</summary>
    public string? Sender => Writer ?? MessageKeys.SenderOf(Key);

    /// <summary>
    /// Returns it without its error, for use after its sender's erase. The error may quote that sender's
    /// data.
    /// </summary>
    public StoredReminder WithoutError()
    {
        if (Status?.Error == MessageCommands.ErasedError) return this;

        var status = (Status ?? MessageStatus.None) with { Error = "", ErrorTime = 0 };
        return this with { Status = status == MessageStatus.None ? null : status };
    }

    /// <summary>The bytes that identify it, and by which lists are sorted. UTF-8 has no 0xFF.</summary>
    public byte[] Name() => NameWith(Key);

    /// <summary>The prefix of the names of its sender's messages to its recipient.</summary>
    public byte[] SenderPrefix() => NameWith(MessageKeys.PrefixOf(Key));

    public static StoredReminder OfName(ReadOnlySpan<byte> name)
    {
        var end = name.IndexOf((byte)0xFF);
        return new(Encoding.UTF8.GetString(name[..end]), Encoding.UTF8.GetString(name[(end + 1)..]));
    }

    /// <param name="fields">The bytes.</param>
    /// <param name="mayHaveStatus">
    /// Whether a status or an identity is allowed. Only answers and imports have them.
    /// </param>
    public static StoredReminder Read(ref Unpacker fields, bool mayHaveStatus = true)
    {
        var recipient = Text(ref fields, JournalLimits.ReminderNameBytesMax);
        var key = Text(ref fields, JournalLimits.ReminderNameBytesMax);
        var flags = fields.Number(mayHaveStatus ? HasWriter | HasStatus | HasIdentity : HasWriter);
        return new StoredReminder(recipient, key)
        {
            Writer = (flags & HasWriter) == 0 ? null : Text(ref fields, JournalLimits.IdBytesMax),
            Status = (flags & HasStatus) == 0 ? null : MessageStatus.Read(ref fields),
            Identity = (flags & HasIdentity) == 0 ? null : ReadIdentity(ref fields),
        }.WithBody(ref fields);
    }

    public static UInt128? ReadIdentity(ref Unpacker fields) => fields.Bytes() switch
    {
        [] => null,
        { Length: IdentityBytes } bytes => BinaryPrimitives.ReadUInt128BigEndian(bytes),
        _ => throw new InvalidDataException($"a reminder's identity must have {IdentityBytes} bytes"),
    };

    public static List<StoredReminder> ReadAll(ReadOnlySpan<byte> bytes)
    {
        var all = new List<StoredReminder>();
        for (var fields = new Unpacker(bytes); fields.HasMore;) all.Add(Read(ref fields));
        return all;
    }

    public StoredReminder WithBody(ref Unpacker fields) => this with
    {
        Token = fields.Number(),
        Due = fields.Number(TicksMax),
        Interval = fields.Number(TicksMax),
        Attempts = (int)fields.Number(int.MaxValue),
        Claimed = fields.Number(TicksMax),
        Next = fields.Number(TicksMax),
        Message = fields.Bytes(JournalLimits.ReminderBytesMax).ToArray(),
    };

    public Packer WriteTo(Packer fields)
    {
        fields.Text(Recipient).Text(Key);
        fields.Number(
            (Writer is null ? 0 : HasWriter) | (Status is null ? 0 : HasStatus)
            | (Identity is null ? 0 : HasIdentity));
        if (Writer is not null) fields.Text(Writer);
        Status?.WriteTo(fields);
        if (Identity is not null) WriteIdentity(fields);
        return WriteBody(fields);
    }

    public Packer WriteIdentity(Packer fields)
    {
        if (Identity is not { } identity) return fields.Bytes([]);

        Span<byte> bytes = stackalloc byte[IdentityBytes];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, identity);
        return fields.Bytes(bytes);
    }

    /// <summary>Writes all but the names, identity and status, which the state stores separately.</summary>
    public Packer WriteBody(Packer fields) => fields
        .Number(Token).Number(Due).Number(Interval).Number(Attempts).Number(Claimed).Number(Next)
        .Bytes(Message);

    public static string Text(ref Unpacker fields, int bytesMax) =>
        fields.Bytes(bytesMax) is var bytes && Utf8.IsValid(bytes)
            ? Encoding.UTF8.GetString(bytes)
            : throw new InvalidDataException("a name in a reminder is no valid UTF-8");

    private byte[] NameWith(string key)
    {
        var name = new byte[Encoding.UTF8.GetByteCount(Recipient) + 1 + Encoding.UTF8.GetByteCount(key)];
        var end = Encoding.UTF8.GetBytes(Recipient, name);
        name[end] = 0xFF;
        Encoding.UTF8.GetBytes(key, name.AsSpan(end + 1));
        return name;
    }
}
