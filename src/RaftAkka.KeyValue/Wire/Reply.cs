using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The outcome of a request. The numbers are part of the format and are never reused.
/// </summary>
internal enum ReplyStatus : byte
{
    Done = 0,

    /// <summary>
    /// The bytes were not a valid request, or a query was sent as a command or vice versa.
    /// </summary>
    Malformed = 1,

    KeyOutOfLimits = 2,
    ValueOutOfLimits = 3,
    TooManyOperations = 4,

    /// <summary>A transaction puts a key that it also puts or deletes elsewhere.</summary>
    DuplicateKey = 5,

    /// <summary>The revision to read is no longer in the history. The earliest one that is follows.</summary>
    Compacted = 6,

    /// <summary>The store has not reached the revision.</summary>
    FutureRevision = 7,

    /// <summary>The store has no room for more data.</summary>
    StoreFull = 8,

    /// <summary>A transaction would have to read too many entries.</summary>
    TooManyEntries = 9,

    /// <summary>A put names a lease that does not exist.</summary>
    LeaseNotFound = 10,

    /// <summary>A grant names an id that is in use.</summary>
    LeaseExists = 11,

    TooManyLeases = 12,

    /// <summary>A put names a lease that has too many keys.</summary>
    LeaseFull = 13,

    /// <summary>A put names a lease whose prefix the key does not have.</summary>
    KeyOutsideLease = 14,

    /// <summary>A put keeps the value or the lease of a key that does not exist.</summary>
    KeyNotFound = 15,

    /// <summary>The records have changed since the <see cref="Guard"/>. Their i64 version follows.</summary>
    Outdated = 16,
}

/// <summary>
/// The format of the machine's results, with numbers, keys, values and flags as in <see cref="Request"/>.
/// Three i64 are a key's create revision, mod revision and version. If the key has a lease, the version is negated, and the
/// lease follows as a fourth:
/// <code>
/// u8 version of this format, 1
/// u8 status; unless it is Done, nothing follows
/// Put     three i64; the mod revision is the store's
/// Delete  flag (deleted), i64 revision of the store
/// Swap…   flag (swapped), i64 revision of the store, flag (present), if so three i64,
///         flag (value follows), if so the value
/// Get     i64 revision of the store, flag (present), if so three i64 and the value
/// List    i64 revision of the store, u32 entries: for each key, three i64, value;
///         then the first key of the next page, empty on the last one
/// Range   i64 revision of the store, then its result
/// Compact, Configure  i64 revision of the store
/// Status  i64 revision, compacted revision, keys, bytes and history bytes, then <see cref="SettingsCodec"/>
/// Watch   as in <see cref="WatchCodec"/>
/// …Lease…  as in <see cref="LeaseCodec"/>
/// Transaction  flag (succeeded), i64 revision of the store, u8 results, then each result:
///              u8 1 (put), three i64
///              u8 2 (delete), i64 deleted keys
///              u8 3 (range), i64 keys in the range, flag (more), u32 entries: for each key, three i64, value
///              u8 4 (nested transaction), flag (succeeded), u8 results, then each result
///              u8 5 (previous entries), then a range's result, and then that of the put or delete
/// Hash    as in <see cref="HashCodec"/>
/// </code>
/// </summary>
internal static partial class Reply
{
    public const byte FormatVersion = 1;

    private const int HeaderBytes = 2;

    public static byte[] Refused(ReplyStatus status) => [FormatVersion, (byte)status];

    public static byte[] Put(KeyVersion version)
    {
        var writer = Begin(BytesOf(version));
        Write(ref writer, version);
        return writer.Done();
    }

    public static byte[] Delete(bool deleted, long revision)
    {
        var writer = Begin(1 + sizeof(long));
        writer.Flag(deleted);
        writer.I64(revision);
        return writer.Done();
    }

    public static byte[] Swapped(long revision, KeyVersion version) =>
        Swap(swapped: true, revision, version, value: null);

    public static byte[] NotSwapped(long revision, StoredEntry? current) =>
        Swap(swapped: false, revision, current?.Version,
            current is { Value.Length: <= KeyValueLimits.ResultValueBytesMax } entry ? entry.Value.ToArray() : null);

    private static byte[] Swap(bool swapped, long revision, KeyVersion? version, byte[]? value)
    {
        var writer = Begin(
            1 + sizeof(long)
            + 1 + (version is null ? 0 : BytesOf(version.Value))
            + 1 + (value is null ? 0 : sizeof(uint) + value.Length));
        writer.Flag(swapped);
        writer.I64(revision);
        writer.Flag(version is not null);
        if (version is not null) Write(ref writer, version.Value);
        writer.Flag(value is not null);
        if (value is not null) writer.Value(value);
        return writer.Done();
    }

    public static byte[] Get(long revision, StoredEntry? found)
    {
        var entry = found.GetValueOrDefault();
        var writer = Begin(
            sizeof(long) + 1 + (found is null ? 0 : BytesOf(entry.Version) + sizeof(uint) + entry.Value.Length));
        writer.I64(revision);
        writer.Flag(found is not null);
        if (found is not null)
        {
            Write(ref writer, entry.Version);
            writer.Value(entry.Value);
        }

        return writer.Done();
    }

    public static byte[] List(long revision, IReadOnlyList<StoredEntry> entries, ReadOnlySpan<byte> next)
    {
        var bytes = sizeof(long) + sizeof(uint) + sizeof(ushort) + next.Length;
        foreach (var entry in entries) bytes += BytesInList(entry);

        var writer = Begin(bytes);
        writer.I64(revision);
        writer.U32(entries.Count);
        foreach (var entry in entries)
        {
            writer.Key(entry.Key);
            Write(ref writer, entry.Version);
            writer.Value(entry.Value);
        }

        writer.Key(next);
        return writer.Done();
    }

    /// <summary>The size of an entry in a page, in bytes.</summary>
    public static int BytesInList(StoredEntry entry) =>
        sizeof(ushort) + entry.Key.Length + BytesOf(entry.Version) + sizeof(uint) + entry.Value.Length;

    private static int BytesOf(KeyVersion version) => (version.Lease.IsNone ? 3 : 4) * sizeof(long);

    private static ByteWriter Begin(int bodyBytes)
    {
        var writer = new ByteWriter(HeaderBytes + bodyBytes);
        writer.U8(FormatVersion);
        writer.U8((byte)ReplyStatus.Done);
        return writer;
    }

    private static void Write(ref ByteWriter writer, KeyVersion version)
    {
        writer.I64(version.CreateRevision);
        writer.I64(version.ModRevision);
        writer.I64(version.EncodedVersion);
        if (!version.Lease.IsNone) writer.I64(version.Lease.Value);
    }
}
