using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using RaftAkka.Protocol.Entries;

namespace RaftAkka.Protocol.Sessions;

/// <summary>
/// The payload of a log entry of kind <see cref="EntryKind.Clock"/>: the cluster time, the renewed sessions,
/// and the session timeout. Expiry depends only on the entry, so all servers expire the same sessions,
/// regardless of their clocks and settings. All numbers are little-endian:
/// <code>
/// offset  0  u8   version of this format, 1
///         1  i64  cluster time in milliseconds
///         9  i64  session timeout in milliseconds
///        17  u32  number of renewed sessions; for each, sorted by id:
///                 i64  the index of the entry that registered the session
/// </code>
/// The index identifies a session without its token, because a leader only renews sessions whose index and
/// token its state machine knows, and the tick is in the same log as the registration.
/// </summary>
internal sealed class ClockTick
{
    /// <summary>The bytes before the first session.</summary>
    public const int HeaderBytes = 21;

    private const byte Version = 1;

    // Small enough that sums and differences of times do not overflow.
    private const long MillisecondsMax = 1L << 48;

    private ClockTick(TimeSpan time, TimeSpan sessionTimeout, LogIndex[] renewed) =>
        (Time, SessionTimeout, Renewed) = (time, sessionTimeout, renewed);

    /// <summary>
    /// The cluster time in whole milliseconds: the time that leaders have measured since the cluster started.
    /// It is unrelated to wall-clock time, and stops while there is no leader.
    /// </summary>
    public TimeSpan Time { get; }

    /// <summary>The time after which an unused session expires, in whole milliseconds.</summary>
    public TimeSpan SessionTimeout { get; }

    /// <summary>The renewed sessions, sorted by id and without duplicates.</summary>
    public IReadOnlyList<LogIndex> Renewed { get; }

    /// <summary>Encodes a tick into an array of its exact size. Fractions of milliseconds are truncated.</summary>
    /// <param name="time">The cluster time.</param>
    /// <param name="sessionTimeout">The session timeout.</param>
    /// <param name="renewed">
    /// The renewed sessions in any order, at most <see cref="SessionTable.SessionsMax"/>.
    /// </param>
    public static byte[] Encode(TimeSpan time, TimeSpan sessionTimeout, IReadOnlyCollection<LogIndex> renewed)
    {
        ArgumentNullException.ThrowIfNull(renewed);
        Invariant.Holds(renewed.Count <= SessionTable.SessionsMax, "there are at most as many renewals as sessions");

        var bytes = GC.AllocateUninitializedArray<byte>(HeaderBytes + (renewed.Count * sizeof(long)));
        bytes[0] = Version;
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(1), Milliseconds(time));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(9), Milliseconds(sessionTimeout));
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(17), renewed.Count);

        var rest = bytes.AsSpan(HeaderBytes);
        foreach (var session in renewed.OrderBy(session => session.Value))
        {
            BinaryPrimitives.WriteInt64LittleEndian(rest, session.Value);
            rest = rest[sizeof(long)..];
        }

        return bytes;
    }

    /// <summary>Decodes a tick. Lengths are checked before use.</summary>
    /// <returns>Whether the bytes are exactly one valid tick.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out ClockTick? tick)
    {
        tick = null;
        if (bytes.Length < HeaderBytes || bytes[0] != Version) return false;

        var time = BinaryPrimitives.ReadInt64LittleEndian(bytes[1..]);
        var timeout = BinaryPrimitives.ReadInt64LittleEndian(bytes[9..]);
        var count = BinaryPrimitives.ReadUInt32LittleEndian(bytes[17..]);
        if (time is < 0 or > MillisecondsMax || timeout is < 1 or > MillisecondsMax) return false;
        if (count > SessionTable.SessionsMax || bytes.Length != HeaderBytes + (count * sizeof(long))) return false;

        var renewed = new LogIndex[count];
        var last = 0L;
        for (var i = 0; i < renewed.Length; i++)
        {
            var session = BinaryPrimitives.ReadInt64LittleEndian(bytes[(HeaderBytes + (i * sizeof(long)))..]);
            if (session <= last) return false;
            renewed[i] = new LogIndex(last = session);
        }

        tick = new ClockTick(TimeSpan.FromMilliseconds(time), TimeSpan.FromMilliseconds(timeout), renewed);
        return true;
    }

    private static long Milliseconds(TimeSpan time) => time.Ticks / TimeSpan.TicksPerMillisecond;
}
