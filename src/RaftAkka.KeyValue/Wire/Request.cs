using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// The kind of a request. The numbers are part of the format and are never reused.
/// </summary>
internal enum RequestKind : byte
{
    None = 0,
    Put = 1,
    Delete = 2,
    SwapIfValue = 3,
    SwapIfRevision = 4,
    Transaction = 5,
    Compact = 6,
    Configure = 7,
    GrantLease = 8,
    RenewLeases = 9,
    RevokeLease = 10,
    Get = 16,
    List = 17,
    Range = 18,
    Status = 19,
    Watch = 20,
    GetLease = 21,
    ListLeases = 22,
    Hash = 23,
    Quota = 32,
    ChangeRecord = 40,
    RecordsVersion = 41,
    Guarded = 42,
}

/// <summary>
/// The format of a command or a query. All numbers are little-endian. A key is a u16 length and its bytes, a
/// value a u32 length and its bytes, and a flag a byte 0 or 1:
/// <code>
/// u8 version of this format: 1 plus the feature level that the request needs
/// u8 kind
/// Put             key, value
/// Delete          key
/// SwapIfValue     key, flag (whether a value is expected), if so the expected value, the new value
/// SwapIfRevision  key, i64 expected mod revision (0: the key must not exist), the new value
/// Transaction     as in <see cref="TransactionCodec"/>; also as a query, if it only reads
/// Compact         i64 revision
/// Configure       i64 history age in ticks of 100 ns, i64 history revisions, i64 history bytes, i64 store bytes
/// Get             key
/// List            prefix (a key, may be empty), start key (empty: the first), u32 maximum number of entries
/// Range           as in <see cref="RangeCodec"/>
/// Status, Quota   nothing
/// Watch           as in <see cref="WatchCodec"/>
/// …Lease…         prefix of the leases (a key, may be empty), then as in <see cref="LeaseCodec"/>
/// Hash            i64 revision (0: the current one); only in version 2
/// </code>
/// Version 2 is for etcd's rules (<see cref="Dialect"/>), and also has Transaction, Compact and RenewLeases.
/// Version 3 has <see cref="RecordChange"/> and <see cref="Guard"/>, which decode their own bytes, and a
/// Transaction with long lists.
/// </summary>
internal readonly ref struct Request
{
    /// <summary>
    /// The highest feature level of this version. tests/compatibility/README.md says when and how to raise it.
    /// </summary>
    public const byte FeatureLevelMax = 2;

    /// <summary>The version of the requests of feature level 2.</summary>
    public const byte RecordsVersion = 3;

    private const byte FormatVersion = 1;
    private const byte EtcdVersion = FormatVersion + (byte)Dialect.Etcd;
    private const int HeaderBytes = 2;

    public Dialect Dialect { get; private init; }

    public RequestKind Kind { get; private init; }

    /// <summary>The key, or the prefix of a list or of leases.</summary>
    public ReadOnlySpan<byte> Key { get; private init; }

    /// <summary>The value to put.</summary>
    public ReadOnlySpan<byte> Value { get; private init; }

    /// <summary>Whether a swap by value expects a value; otherwise the key must not exist.</summary>
    public bool ExpectsValue { get; private init; }

    public ReadOnlySpan<byte> ExpectedValue { get; private init; }

    public long ExpectedModRevision { get; private init; }

    /// <summary>The start key of a page.</summary>
    public ReadOnlySpan<byte> From { get; private init; }

    /// <summary>The maximum number of entries in a page.</summary>
    public uint Limit { get; private init; }

    /// <summary>The revision of a compaction or of a hash.</summary>
    public long Revision { get; private init; }

    public Transaction? Transaction { get; private init; }

    public RangeQuery? Range { get; private init; }

    public KeyValueSettings? Settings { get; private init; }

    public WatchRequest Watch { get; private init; }

    public LeaseRequest? Lease { get; private init; }

    public static byte[] Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var command = GC.AllocateUninitializedArray<byte>(BytesOfPut(key, value));
        Put(key, value, command);
        return command;
    }

    public static int BytesOfPut(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        HeaderBytes + KeyBytes(key) + ValueBytes(value);

    /// <summary>Encodes a put into a buffer of <see cref="BytesOfPut"/>.</summary>
    public static void Put(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, Span<byte> command)
    {
        var writer = new ByteWriter(command);
        writer.Encoded([FormatVersion, (byte)RequestKind.Put]);
        writer.Key(key);
        writer.Value(value);
    }

    public static byte[] Delete(ReadOnlySpan<byte> key)
    {
        var writer = Begin(RequestKind.Delete, KeyBytes(key));
        writer.Key(key);
        return writer.Done();
    }

    public static byte[] SwapIfValue(
        ReadOnlySpan<byte> key, ReadOnlySpan<byte> expected, ReadOnlySpan<byte> value)
    {
        var writer = Begin(
            RequestKind.SwapIfValue, KeyBytes(key) + 1 + ValueBytes(expected) + ValueBytes(value));
        writer.Key(key);
        writer.Flag(true);
        writer.Value(expected);
        writer.Value(value);
        return writer.Done();
    }

    public static byte[] SwapIfAbsent(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        var writer = Begin(RequestKind.SwapIfValue, KeyBytes(key) + 1 + ValueBytes(value));
        writer.Key(key);
        writer.Flag(false);
        writer.Value(value);
        return writer.Done();
    }

    public static byte[] SwapIfRevision(
        ReadOnlySpan<byte> key, long expectedModRevision, ReadOnlySpan<byte> value)
    {
        var writer = Begin(RequestKind.SwapIfRevision, KeyBytes(key) + sizeof(long) + ValueBytes(value));
        writer.Key(key);
        writer.I64(expectedModRevision);
        writer.Value(value);
        return writer.Done();
    }

    public static byte[] Get(ReadOnlySpan<byte> key)
    {
        var writer = Begin(RequestKind.Get, KeyBytes(key));
        writer.Key(key);
        return writer.Done();
    }

    /// <summary>The key in the output of <see cref="Get"/>.</summary>
    public static ReadOnlyMemory<byte> KeyOfGet(ReadOnlyMemory<byte> query) =>
        query[(HeaderBytes + sizeof(ushort))..];

    public static byte[] List(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> from, int limit)
    {
        var writer = Begin(RequestKind.List, KeyBytes(prefix) + KeyBytes(from) + sizeof(uint));
        writer.Key(prefix);
        writer.Key(from);
        writer.U32(limit);
        return writer.Done();
    }

    public static byte[] Transact(Transaction transaction, Dialect dialect = Dialect.Native)
    {
        var writer = BeginGrowing(RequestKind.Transaction, dialect);
        TransactionCodec.Write(writer, transaction);
        return writer.Done();
    }

    public static byte[] Compact(long revision, Dialect dialect = Dialect.Native) =>
        WithRevision(RequestKind.Compact, dialect, revision);

    public static byte[] Hash(long revision) => WithRevision(RequestKind.Hash, Dialect.Etcd, revision);

    public static byte[] Configure(KeyValueSettings settings)
    {
        var writer = BeginGrowing(RequestKind.Configure);
        SettingsCodec.Write(writer, settings);
        return writer.Done();
    }

    public static byte[] ReadRange(RangeQuery query)
    {
        var writer = BeginGrowing(RequestKind.Range);
        RangeCodec.Write(writer, query);
        return writer.Done();
    }

    public static byte[] Watching(WatchRequest watch)
    {
        var writer = BeginGrowing(RequestKind.Watch);
        WatchCodec.Write(writer, watch);
        return writer.Done();
    }

    public static byte[] Leasing(LeaseRequest request, ReadOnlySpan<byte> prefix = default, Dialect dialect = Dialect.Native)
    {
        var writer = BeginGrowing(request.Kind, dialect);
        writer.Key(prefix);
        LeaseCodec.Write(writer, request);
        return writer.Done();
    }

    public static byte[] Status() => Begin(RequestKind.Status, 0).Done();

    public static byte[] Quota() => Begin(RequestKind.Quota, 0).Done();

    /// <summary>
    /// Decodes a request, which refers to <paramref name="bytes"/>. The machine checks the limits.
    /// </summary>
    /// <returns>Whether the bytes are exactly one valid request.</returns>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, out Request request)
    {
        request = default;
        var kind = KindOf(bytes);
        if (kind == RequestKind.None) return false;

        var dialect = (Dialect)ClaimedLevelOf(bytes);
        var reader = new ByteReader(bytes[HeaderBytes..]);
        var decoded = kind switch
        {
            RequestKind.Put => new Request
            {
                Kind = RequestKind.Put, Key = reader.Key(), Value = reader.Value(),
            },
            RequestKind.Delete => new Request { Kind = RequestKind.Delete, Key = reader.Key() },
            RequestKind.SwapIfValue => ReadSwapIfValue(ref reader),
            RequestKind.SwapIfRevision => ReadSwapIfRevision(ref reader),
            RequestKind.Transaction => new Request
            {
                Kind = RequestKind.Transaction, Transaction = TransactionCodec.Read(ref reader, dialect),
            },
            RequestKind.Compact or RequestKind.Hash => new Request { Kind = kind, Revision = reader.I64() },
            RequestKind.Configure => new Request
            {
                Kind = RequestKind.Configure, Settings = SettingsCodec.Read(ref reader),
            },
            RequestKind.Get => new Request { Kind = RequestKind.Get, Key = reader.Key() },
            RequestKind.List => ReadList(ref reader),
            RequestKind.Range => new Request { Kind = RequestKind.Range, Range = RangeCodec.ReadQuery(ref reader) },
            RequestKind.Status => new Request { Kind = RequestKind.Status },
            RequestKind.Watch => new Request { Kind = RequestKind.Watch, Watch = WatchCodec.Read(ref reader) },
            RequestKind.GrantLease or RequestKind.RenewLeases or RequestKind.RevokeLease or RequestKind.GetLease
                or RequestKind.ListLeases =>
                new Request { Kind = kind, Key = reader.Key(), Lease = LeaseCodec.Read(kind, ref reader) },
            _ => default,
        };
        if (decoded.Kind == RequestKind.None || !reader.EndsHere) return false;

        request = decoded with { Dialect = dialect };
        return true;
    }

    /// <summary>Whether the bytes are a quota query. As a command they are malformed, as in older releases.</summary>
    public static bool IsQuota(ReadOnlySpan<byte> bytes) => bytes is [FormatVersion, (byte)RequestKind.Quota];

    /// <summary>The feature level of a request. Invalid bytes have level 0, so that they suspend no server.</summary>
    public static byte FeatureLevelOf(ReadOnlySpan<byte> bytes) =>
        ClaimedLevelOf(bytes) is > 0 and var level
            && (Guard.Remove(ref bytes) is null && RecordChange.Decode(bytes) is not null || TryDecode(bytes, out _))
            ? level
            : (byte)0;

    /// <summary>The feature level that the first byte names, whether or not the rest is valid.</summary>
    public static byte ClaimedLevelOf(ReadOnlySpan<byte> bytes) =>
        bytes is [> FormatVersion and var version, ..] ? (byte)(version - FormatVersion) : (byte)0;

    /// <summary>Reads only the kind of a request; None if its format is unknown.</summary>
    public static RequestKind KindOf(ReadOnlySpan<byte> bytes) =>
        bytes.Length < HeaderBytes ? RequestKind.None : (bytes[0], (RequestKind)bytes[1]) switch
        {
            (FormatVersion, not RequestKind.Hash)
                or (EtcdVersion, RequestKind.Transaction or RequestKind.Compact or RequestKind.RenewLeases or RequestKind.Hash)
                or (RecordsVersion, RequestKind.Transaction) =>
                (RequestKind)bytes[1],
            _ => RequestKind.None,
        };

    /// <summary>Decodes a put, the most frequent request, without the fields of other requests.</summary>
    /// <returns>Whether the bytes are exactly one valid put.</returns>
    public static bool TryDecodePut(
        ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> key, out ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(bytes);
        var isPut = reader.U8() == FormatVersion && reader.U8() == (byte)RequestKind.Put;
        key = reader.Key();
        value = reader.Value();
        return isPut && reader.EndsHere;
    }

    /// <summary>Decodes a get, the most frequent query, without the fields of other requests.</summary>
    /// <returns>Whether the bytes are exactly one valid get.</returns>
    public static bool TryDecodeGet(ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> key)
    {
        var reader = new ByteReader(bytes);
        var isGet = reader.U8() == FormatVersion && reader.U8() == (byte)RequestKind.Get;
        key = reader.Key();
        return isGet && reader.EndsHere;
    }

    // Initializers run in their written order, which must be the order of the fields on the wire.
    private static Request ReadSwapIfValue(scoped ref ByteReader reader)
    {
        var key = reader.Key();
        var expectsValue = reader.Flag();
        return new Request
        {
            Kind = RequestKind.SwapIfValue,
            Key = key,
            ExpectsValue = expectsValue,
            ExpectedValue = expectsValue ? reader.Value() : default,
            Value = reader.Value(),
        };
    }

    private static Request ReadSwapIfRevision(scoped ref ByteReader reader) => new()
    {
        Kind = RequestKind.SwapIfRevision,
        Key = reader.Key(),
        ExpectedModRevision = reader.I64(),
        Value = reader.Value(),
    };

    private static Request ReadList(scoped ref ByteReader reader) => new()
    {
        Kind = RequestKind.List,
        Key = reader.Key(),
        From = reader.Key(),
        Limit = reader.U32(),
    };

    private static ByteWriter Begin(RequestKind kind, int bodyBytes)
    {
        var writer = new ByteWriter(HeaderBytes + bodyBytes);
        writer.U8(FormatVersion);
        writer.U8((byte)kind);
        return writer;
    }

    private static byte[] WithRevision(RequestKind kind, Dialect dialect, long revision)
    {
        var writer = BeginGrowing(kind, dialect);
        writer.I64(revision);
        return writer.Done();
    }

    private static GrowingWriter BeginGrowing(RequestKind kind, Dialect dialect = Dialect.Native)
    {
        var writer = new GrowingWriter();
        writer.U8((byte)(FormatVersion + (byte)dialect));
        writer.U8((byte)kind);
        return writer;
    }

    private static int KeyBytes(ReadOnlySpan<byte> key) => sizeof(ushort) + key.Length;

    private static int ValueBytes(ReadOnlySpan<byte> value) => sizeof(uint) + value.Length;
}
