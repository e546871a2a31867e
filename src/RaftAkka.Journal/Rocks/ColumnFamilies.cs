using System.Runtime.InteropServices;
using RaftAkka.Protocol.Engines;
using static RaftAkka.Persistence.Rocks.RocksNative;

namespace RaftAkka.Persistence.Rocks;

/// <summary>
/// Decides which column family of a database has a key. A database begins with the default family, and may
/// gain a second one for a range of <see cref="AscendingKeys"/>. Each key belongs to one family, so no reader
/// sees a difference. The range is the second family's name, so RocksDB's manifest stores both at once.
/// </summary>
/// <remarks>The handles are valid while the database is open.</remarks>
internal sealed unsafe class ColumnFamilies
{
    private const string DefaultName = "default";

    private readonly nint[] _handles;

    /// <param name="handles">The default family, and then that of the range, if there is one.</param>
    /// <param name="range">The keys of the second family.</param>
    public ColumnFamilies(nint[] handles, FamilyRange? range) => (_handles, Range) = (handles, range);

    /// <summary>The keys of the second family; null without one.</summary>
    public FamilyRange? Range { get; }

    public nint Default => _handles[0];

    public ReadOnlySpan<nint> All => _handles;

    /// <summary>Reads <see cref="Range"/> from the manifest of a database that is not open.</summary>
    public static FamilyRange? RangeIn(string path)
    {
        var options = RocksLibrary.Instance.Options;
        var list = rocksdb_list_column_families(options, path, out var count, out var error);
        List<string> names = [];
        for (var index = 0; index < count; index++) names.Add(Marshal.PtrToStringUTF8(list[index])!);
        if (list is not null) rocksdb_list_column_families_destroy(list, count);
        StorageErrors.Check(error, "open", path);

        // RocksDB opens a database for reading without the families that its caller leaves out.
        names.Remove(DefaultName);
        return names switch
        {
            [] => null,
            [var name] when FamilyRange.Parse(name) is { } range => range,
            _ => throw new StorageException(
                $"open {path}: this version does not know the column families {string.Join(", ", names)}"),
        };
    }

    /// <summary>The names in the order of <see cref="All"/>.</summary>
    public static string[] NamesFor(FamilyRange? range) =>
        range is null ? [DefaultName] : [DefaultName, range.ToString()];

    public nint Of(ReadOnlySpan<byte> key) => Range?.Contains(key) == true ? _handles[1] : Default;

    /// <summary>The families that may have keys of a range. An empty key is no limit.</summary>
    public ReadOnlySpan<nint> Within(ReadOnlySpan<byte> from, ReadOnlySpan<byte> before) =>
        Range?.Overlaps(from, before) == true ? All : All[..1];
}
