using System.Security.Cryptography;
using RaftAkka.Log;
using static System.Buffers.Binary.BinaryPrimitives;

namespace RaftAkka.Etcd.Import;

/// <summary>
/// What etcd's call Snapshot sends: a database of bbolt, and then its SHA-256. The database consists of pages
/// of one size. The first two describe it, and the others form the B+ trees that <see cref="BoltTrees"/>
/// reads. All numbers are little-endian:
/// <code>
/// offset  0  16   header of the page
///        16  u32  magic number
///        20  u32  version, 2
///        24  u32  size of a page
///        32  u64  root page of the tree that lists the buckets
///        56  u64  number of pages
///        64  u64  number of the transaction; the page with the higher one counts
///        72  u64  FNV-1a of the bytes 16..71
/// </code>
/// </summary>
internal sealed class BoltFile
{
    public const int MetaBytes = 80;

    private const int Sector = 512;
    private const int PageBytesMax = 16 * 1024 * 1024;

    private readonly IDiskFile _file;

    /// <summary>Reads the first pages, and verifies the hash of the whole file.</summary>
    /// <exception cref="InvalidDataException">The file is damaged or cut.</exception>
    /// <exception cref="ImportRefusedException">The file has no hash.</exception>
    public BoltFile(IDiskFile file)
    {
        _file = file;
        var first = ReadMeta(0);
        var second = ReadMeta(first.PageBytes);
        if (second.PageBytes != first.PageBytes) throw Damaged("it names two sizes for its pages");

        (PageBytes, Root, Pages, _) = second.Transaction > first.Transaction ? second : first;
        if (Pages < 0 || Pages > file.Length / PageBytes)
            throw Damaged(
                $"it ends after {file.Length} bytes, but has {(ulong)Pages} pages of {PageBytes} bytes");
        VerifyHash();
    }

    public int PageBytes { get; }

    public long Pages { get; }

    public long Root { get; }

    public static bool IsDatabase(IDiskFile file)
    {
        var start = new byte[20];
        return file.Read(0, start) == start.Length && start is [.., 0xED, 0xDA, 0x0C, 0xED];
    }

    /// <param name="problem">A clause without a full stop.</param>
    public static InvalidDataException Damaged(string problem) => new(problem);

    /// <summary>The checksum of one of the first two pages.</summary>
    public static ulong ChecksumOf(ReadOnlySpan<byte> page)
    {
        var checksum = 14695981039346656037;
        foreach (var next in page[16..72]) checksum = unchecked((checksum ^ next) * 1099511628211);
        return checksum;
    }

    public byte[] Read(long offset, int length)
    {
        var bytes = new byte[length];
        Read(offset, bytes);
        return bytes;
    }

    private void Read(long offset, Span<byte> bytes)
    {
        if (_file.Read(offset, bytes) < bytes.Length)
            throw Damaged($"it ends after {_file.Length} bytes, within a page");
    }

    private (int PageBytes, long Root, long Pages, ulong Transaction) ReadMeta(long offset)
    {
        ReadOnlySpan<byte> page = Read(offset, MetaBytes);
        if (ChecksumOf(page) != ReadUInt64LittleEndian(page[72..]))
            throw Damaged($"the page at byte {offset} has a wrong checksum");

        var (version, pageBytes) = (ReadUInt32LittleEndian(page[20..]), ReadInt32LittleEndian(page[24..]));
        if (version != 2 || pageBytes is < Sector or > PageBytesMax || !int.IsPow2(pageBytes))
            throw Damaged($"it names version {version} of bbolt's format, and pages of {pageBytes} bytes");

        return (pageBytes, ReadInt64LittleEndian(page[32..]), ReadInt64LittleEndian(page[56..]),
            ReadUInt64LittleEndian(page[64..]));
    }

    private void VerifyHash()
    {
        var hashed = _file.Length - SHA256.HashSizeInBytes;
        if (_file.Length % Sector == 0)
            throw new ImportRefusedException(
                "it does not end with a hash. A copy of etcd's file 'db' has none, and can lack the latest "
                + "writes. Take a snapshot with 'etcdctl snapshot save'. If this file is all that is left, "
                + "first start an etcd from it, with 'etcdutl snapshot restore --skip-hash-check'.");
        if (hashed % Sector != 0) throw Damaged($"its {_file.Length} bytes are not whole pages and a hash");

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[64 * 1024];
        for (var at = 0L; at < hashed; at += buffer.Length)
        {
            var piece = buffer.AsSpan(0, (int)Math.Min(buffer.Length, hashed - at));
            Read(at, piece);
            hash.AppendData(piece);
        }

        if (!Read(hashed, SHA256.HashSizeInBytes).SequenceEqual(hash.GetHashAndReset()))
            throw Damaged("it does not have the SHA-256 hash with which it ends");
    }
}
