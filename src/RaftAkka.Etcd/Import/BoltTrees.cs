using System.Text;
using Google.Protobuf;
using static System.Buffers.Binary.BinaryPrimitives;

namespace RaftAkka.Etcd.Import;

/// <summary>A key of a bucket, and the place of its value in the file.</summary>
internal readonly record struct BoltRow(byte[] Key, long Offset, int Length, bool IsBucket);

/// <summary>
/// Reads the buckets of a <see cref="BoltFile"/>, each at most once. No page may be reached twice, and no
/// rows may overlap, so the work is in proportion to the file, whatever it contains. The format:
/// <code>
/// page    u64 own number, u16 kind (1: branch, 2: leaf), u16 elements, u32 further pages that it takes,
///         the elements, their keys and values
/// branch  element: u32 distance from the element to its key, u32 length of the key, u64 page
/// leaf    element: u32 flags (1: a bucket), u32 distance to the key, u32 length of the key, u32 length of
///         the value, which follows the key
/// bucket  value: u64 root page, u64 a counter; if the root is 0, a leaf follows
/// </code>
/// </summary>
internal sealed class BoltTrees
{
    // Headers of pages and of buckets, and elements, all have this size.
    private const int HeadBytes = 16;
    private const int Branch = 1;
    private const int Leaf = 2;
    private const int DepthMax = 64;
    private const int KeyBytesMax = 32 * 1024;

    // Far beyond what etcd advises for a request. A value that was replaced since may exceed our own limit.
    private const int ValueBytesMax = 64 * 1024 * 1024;

    private readonly BoltFile _file;
    private readonly Dictionary<string, BoltRow> _unread = [];

    // One bit for each page.
    private readonly ulong[] _reached;

    public BoltTrees(BoltFile file)
    {
        (_file, _reached) = (file, new ulong[(file.Pages / 64) + 1]);
        foreach (var row in InOrder(RowsBelow(file.Root, depth: 0)))
            _unread[Encoding.Latin1.GetString(row.Key)] =
                row is { IsBucket: true, Length: >= HeadBytes } ? row : throw Invalid("bucket", row.Offset);
    }

    /// <summary>The buckets that have not been read.</summary>
    public IEnumerable<string> Unread => _unread.Keys;

    public bool Has(string bucket) => _unread.ContainsKey(bucket);

    /// <summary>The rows of a bucket, sorted by their keys; none if the bucket does not exist.</summary>
    public IEnumerable<BoltRow> Rows(string bucket)
    {
        if (!_unread.Remove(bucket, out var head)) return [];

        var root = ReadInt64LittleEndian(_file.Read(head.Offset, HeadBytes));
        var rows = root == 0
            ? RowsIn(head.Offset + HeadBytes, head.Offset + head.Length, DepthMax)
            : RowsBelow(root, depth: 0);
        return InOrder(rows).Select(row => row.IsBucket ? throw Invalid("row", row.Offset) : row);
    }

    /// <summary>The values of a small bucket by their keys.</summary>
    public Dictionary<string, byte[]> Values(string bucket) => Rows(bucket).ToDictionary(
        row => Encoding.Latin1.GetString(row.Key), row => Value(row.Offset, row.Length));

    public T Parse<T>(MessageParser<T> parser, long offset, int length)
        where T : IMessage<T>
    {
        try
        {
            return parser.ParseFrom(Value(offset, length));
        }
        catch (InvalidProtocolBufferException)
        {
            throw Invalid("value", offset);
        }
    }

    public static InvalidDataException Invalid(string what, long offset) =>
        BoltFile.Damaged($"it has an invalid {what} at byte {offset}");

    private static IEnumerable<BoltRow> InOrder(IEnumerable<BoltRow> rows)
    {
        byte[] last = [];
        foreach (var row in rows)
        {
            if (row.Key.SequenceCompareTo(last) <= 0)
                throw BoltFile.Damaged($"the key before byte {row.Offset} is out of order");

            last = row.Key;
            yield return row;
        }
    }

    private byte[] Value(long offset, int length) => length <= ValueBytesMax
        ? _file.Read(offset, length)
        : throw new ImportRefusedException(
            $"it has a value of {length} bytes at byte {offset}, and at most {ValueBytesMax} can be read. "
            + "Delete its key, compact etcd's history, and take a new snapshot.");

    private IEnumerable<BoltRow> RowsBelow(long page, int depth)
    {
        if (page < 2 || page >= _file.Pages)
            throw BoltFile.Damaged($"it refers to page {(ulong)page} of {_file.Pages}");

        var start = page * _file.PageBytes;
        ReadOnlySpan<byte> head = _file.Read(start, HeadBytes);
        var last = page + ReadUInt32LittleEndian(head[12..]);
        if (ReadInt64LittleEndian(head) != page || last >= _file.Pages) throw Invalid("page", start);

        for (var part = page; part <= last; part++)
        {
            var bit = 1UL << (int)(part % 64);
            if ((_reached[part / 64] & bit) != 0) throw BoltFile.Damaged($"it refers to page {part} twice");
            _reached[part / 64] |= bit;
        }

        return RowsIn(start, (last + 1) * _file.PageBytes, depth);
    }

    private IEnumerable<BoltRow> RowsIn(long start, long end, int depth)
    {
        var head = _file.Read(start, HeadBytes);
        var (kind, count) = (ReadUInt16LittleEndian(head.AsSpan(8)), ReadUInt16LittleEndian(head.AsSpan(10)));
        var free = start + ((count + 1) * HeadBytes);
        if (free > end || !(kind == Leaf || (kind == Branch && count > 0 && depth < DepthMax)))
            throw Invalid("page", start);

        var elements = _file.Read(start + HeadBytes, count * HeadBytes);
        for (var at = 0; at < elements.Length; at += HeadBytes)
        {
            if (kind == Branch)
            {
                foreach (var row in RowsBelow(ReadInt64LittleEndian(elements.AsSpan(at + 8)), depth + 1))
                    yield return row;
                continue;
            }

            var leaf = ReadRow(elements.AsSpan(at), start + HeadBytes + at, free, end);
            free = leaf.Offset + leaf.Length;
            yield return leaf;
        }
    }

    // The key and the value must be between free and end.
    private BoltRow ReadRow(ReadOnlySpan<byte> element, long offset, long free, long end)
    {
        var key = offset + ReadUInt32LittleEndian(element[4..]);
        var keyBytes = ReadInt32LittleEndian(element[8..]);
        var (value, valueBytes) = (key + keyBytes, ReadInt32LittleEndian(element[12..]));
        if (key < free || keyBytes is < 1 or > KeyBytesMax || valueBytes < 0 || value + valueBytes > end)
            throw Invalid("element", offset);

        return new BoltRow(_file.Read(key, keyBytes), value, valueBytes, IsBucket: (element[0] & 1) != 0);
    }
}
