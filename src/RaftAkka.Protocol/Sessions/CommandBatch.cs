using System.Buffers.Binary;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;

namespace RaftAkka.Protocol.Sessions;

/// <summary>A command or query of a client.</summary>
/// <param name="Sequence">The command's number within the session. A retry has the same number.</param>
/// <param name="Body">The bytes for the state machine.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public readonly record struct Command(SequenceNumber Sequence, ReadOnlyMemory<byte> Body);

/// <summary>
/// The commands or queries that a client sends together. The client encodes them once: these bytes are also
/// the payload of the log entry, on the wire and on every disk. All numbers are little-endian:
/// <code>
/// offset  0  u8   version of this format: 2, or 1 without a token
///         1  i64  session
///         9  i64  acknowledged: the client has the results of all commands up to this number
///        17  u24  number of commands
///        20  u8   feature level: 0 from a client; only the leader sets it
///        21  u64  upper half of the session's token
///        29  u64  lower half of the session's token
///        37       the commands, at offset 21 in version 1; for each:
///                 i64  sequence number
///                 u32  length of the body
///                      body
/// </code>
/// Queries have no session, and use version 1. So do the commands of sessions from before tokens existed. A
/// batch of version 2 contains at least one unacknowledged command, because a client only sends commands
/// without a result.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class CommandBatch
{
    /// <summary>The size of the header in a batch with a token, in bytes.</summary>
    public const int HeaderBytes = HeaderBytesWithoutToken + (2 * sizeof(ulong));

    /// <summary>The size of the header of each command, in bytes.</summary>
    public const int CommandHeaderBytes = 12;

    private const int HeaderBytesWithoutToken = 21;
    private const int FeatureLevelOffset = 20;
    private const uint CountMask = 0xFF_FFFF;
    private const byte VersionWithoutToken = 1;
    private const byte Version = 2;

    private readonly ReadOnlyMemory<byte> _bytes;
    private Command[]? _commands;

    private CommandBatch(ReadOnlyMemory<byte> bytes, int count)
    {
        var span = bytes.Span;
        (_bytes, Count, FeatureLevel) = (bytes, count, span[FeatureLevelOffset]);
        Session = new SessionId(BinaryPrimitives.ReadInt64LittleEndian(span[1..]), TokenOf(span));
        Acknowledged = new SequenceNumber(BinaryPrimitives.ReadInt64LittleEndian(span[9..]));
    }

    /// <summary>The client's session.</summary>
    public SessionId Session { get; }

    /// <summary>
    /// The client has the results of all commands up to this number, so the servers need not keep them.
    /// </summary>
    public SequenceNumber Acknowledged { get; }

    /// <summary>The number of commands.</summary>
    public int Count { get; }

    /// <summary>The feature level that a state machine needs for this batch: see <see cref="IFeatureLevels"/>.</summary>
    public byte FeatureLevel { get; }

    /// <summary>
    /// The commands, in the order in which they are applied. The list is created at the first access.
    /// </summary>
    public IReadOnlyList<Command> Commands
    {
        get
        {
            if (_commands is not null) return _commands;

            var (commands, next) = (new Command[Count], 0);
            foreach (var command in OneByOne()) commands[next++] = command;
            return _commands = commands;
        }
    }

    /// <summary>Encodes a batch into an array of its exact size.</summary>
    public static byte[] Encode(SessionId session, SequenceNumber acknowledged, IReadOnlyList<Command> commands)
    {
        ArgumentNullException.ThrowIfNull(commands);

        var bytes = GC.AllocateUninitializedArray<byte>(SizeOf(session, commands));
        Encode(session, acknowledged, commands, bytes);
        return bytes;
    }

    /// <summary>The size of an encoded batch, in bytes.</summary>
    internal static int SizeOf(SessionId session, IReadOnlyList<Command> commands)
    {
        var length = session.Token != SessionToken.None ? HeaderBytes : HeaderBytesWithoutToken;
        for (var i = 0; i < commands.Count; i++) length += CommandHeaderBytes + commands[i].Body.Length;
        return length;
    }

    /// <summary>Encodes a batch into a buffer of the length that <see cref="SizeOf"/> returns.</summary>
    internal static void Encode(
        SessionId session, SequenceNumber acknowledged, IReadOnlyList<Command> commands, Span<byte> bytes)
    {
        var hasToken = session.Token != SessionToken.None;
        bytes[0] = hasToken ? Version : VersionWithoutToken;
        BinaryPrimitives.WriteInt64LittleEndian(bytes[1..], session.Value);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[9..], acknowledged.Value);
        BinaryPrimitives.WriteInt32LittleEndian(bytes[17..], commands.Count);

        if (hasToken)
        {
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[21..], session.Token.High);
            BinaryPrimitives.WriteUInt64LittleEndian(bytes[29..], session.Token.Low);
        }

        var rest = bytes[StartOfCommands(bytes)..];
        for (var i = 0; i < commands.Count; i++)
        {
            var command = commands[i];
            BinaryPrimitives.WriteInt64LittleEndian(rest, command.Sequence.Value);
            BinaryPrimitives.WriteInt32LittleEndian(rest[8..], command.Body.Length);
            command.Body.Span.CopyTo(rest[CommandHeaderBytes..]);
            rest = rest[(CommandHeaderBytes + command.Body.Length)..];
        }
    }

    /// <summary>
    /// Decodes a batch. The commands refer to <paramref name="bytes"/> and do not copy them. Lengths are
    /// checked before use.
    /// </summary>
    /// <returns>Whether the bytes are exactly one valid batch.</returns>
    public static bool TryDecode(ReadOnlyMemory<byte> bytes, [NotNullWhen(true)] out CommandBatch? batch)
    {
        batch = null;
        var span = bytes.Span;
        if (span.Length < HeaderBytesWithoutToken || span[0] is not (Version or VersionWithoutToken)) return false;

        var at = StartOfCommands(span);
        if (span.Length < at || (span[0] == Version && TokenOf(span) == SessionToken.None)) return false;

        var session = BinaryPrimitives.ReadInt64LittleEndian(span[1..]);
        var acknowledged = BinaryPrimitives.ReadInt64LittleEndian(span[9..]);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(span[17..]) & CountMask;
        if (session < 0 || acknowledged < 0 || count > (span.Length - at) / CommandHeaderBytes) return false;

        var highest = 0L;
        for (var i = 0; i < count; i++)
        {
            if (span.Length - at < CommandHeaderBytes) return false;
            var sequence = BinaryPrimitives.ReadInt64LittleEndian(span[at..]);
            var length = BinaryPrimitives.ReadUInt32LittleEndian(span[(at + 8)..]);
            at += CommandHeaderBytes;
            if (sequence < 1 || length > span.Length - at) return false;

            highest = Math.Max(highest, sequence);
            at += (int)length;
        }

        if (at != span.Length || (span[0] == Version && acknowledged >= highest)) return false;

        batch = new CommandBatch(bytes, (int)count);
        return true;
    }

    /// <summary>Whether any command of an encoded batch fulfils a condition. Allocates nothing.</summary>
    /// <param name="batch">The bytes. If they are invalid, those after the mistake are ignored.</param>
    /// <param name="condition">The condition for a command's body.</param>
    public static bool Any(ReadOnlySpan<byte> batch, Func<ReadOnlySpan<byte>, bool> condition)
    {
        ArgumentNullException.ThrowIfNull(condition);
        if (batch.Length < HeaderBytesWithoutToken) return false;

        var at = StartOfCommands(batch);
        while (batch.Length - at >= CommandHeaderBytes)
        {
            var length = BinaryPrimitives.ReadUInt32LittleEndian(batch[(at + 8)..]);
            at += CommandHeaderBytes;
            if (length > batch.Length - at) return false;
            if (condition(batch.Slice(at, (int)length))) return true;
            at += (int)length;
        }

        return false;
    }

    /// <summary>Encodes this batch with the highest feature level of its commands. Copies only if the level changes.</summary>
    /// <param name="levelOf">Returns the level of a command's body.</param>
    public ReadOnlyMemory<byte> WithFeatureLevel(Func<ReadOnlySpan<byte>, byte> levelOf)
    {
        ArgumentNullException.ThrowIfNull(levelOf);

        byte level = 0;
        foreach (var command in OneByOne()) level = Math.Max(level, levelOf(command.Body.Span));
        if (level == FeatureLevel) return _bytes;

        var bytes = _bytes.ToArray();
        bytes[FeatureLevelOffset] = level;
        return bytes;
    }

    /// <summary>The <see cref="FeatureLevel"/> of a valid batch, without decoding it.</summary>
    internal static byte FeatureLevelOf(ReadOnlySpan<byte> batch) => batch[FeatureLevelOffset];

    // Enumerates the commands without creating a list, because a server iterates over a batch only once.
    internal Walk OneByOne() => new(_bytes);

    private static int StartOfCommands(ReadOnlySpan<byte> bytes) =>
        bytes[0] == Version ? HeaderBytes : HeaderBytesWithoutToken;

    private static SessionToken TokenOf(ReadOnlySpan<byte> bytes) => bytes[0] == Version
        ? new SessionToken(
            BinaryPrimitives.ReadUInt64LittleEndian(bytes[21..]), BinaryPrimitives.ReadUInt64LittleEndian(bytes[29..]))
        : SessionToken.None;

    internal struct Walk(ReadOnlyMemory<byte> bytes)
    {
        private int _next = StartOfCommands(bytes.Span);

        public Command Current { get; private set; }

        public readonly Walk GetEnumerator() => this;

        // TryDecode has checked all lengths.
        public bool MoveNext()
        {
            if (_next == bytes.Length) return false;

            var head = bytes.Span[_next..];
            var sequence = BinaryPrimitives.ReadInt64LittleEndian(head);
            var length = BinaryPrimitives.ReadInt32LittleEndian(head[8..]);
            Current = new Command(new SequenceNumber(sequence), bytes.Slice(_next + CommandHeaderBytes, length));
            _next += CommandHeaderBytes + length;
            return true;
        }
    }
}
