using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text.Json;
using RaftAkka.Log;
using RaftAkka.Platform;

namespace RaftAkka.Persistence.Moving;

/// <summary>
/// An export file: JSON lines between a header and a hash. It is renamed to its final name once it is
/// complete, and only its owner can read it.
/// </summary>
/// <remarks>
/// The events come first, in offset order. A gap record holds the offsets that a restore or forced recovery
/// has lost. The last offset and each id's highest sequence number have their own lines, because their events
/// may have been deleted. The state of projections and views is written as it is stored.
/// </remarks>
internal sealed class ExportFile(string path) : IRawTarget, IDisposable
{
    private const string Kind = "raftakka-journal";
    private const int FirstVersion = 1;

    // Used only for an export with command ids, because releases up to 0.5.0 cannot read it.
    private const int VersionWithIds = 2;

    // Used only for an export with aggregates' keys, because releases up to 0.6.0 cannot read it.
    private const int VersionWithAggregates = 3;

    // Used only for an export with headers, because releases up to 0.7.0 cannot read it.
    private const int VersionWithHeaders = 4;

    // Used only for an export with feature level 7 data, such as the catalog, because releases up to 0.8.0
    // cannot read it.
    private const int VersionWithCatalog = 5;

    private readonly string _partial = !Path.Exists(path) ? $"{path}.{Guid.NewGuid():N}.partial"
        : throw new InvalidOperationException($"{path} exists. Nothing was copied. Choose another name.");

    private int _version = FirstVersion;
    private bool _isWritten;

    /// <exception cref="InvalidDataException">The file is not a complete export.</exception>
    public static IEnumerable<RawRecord> Read(string path)
    {
        using var file = File.OpenRead(path);
        if (!file.CanSeek)
            throw new InvalidDataException(
                $"{path} can be read only once, and a copy reads it three times. Save it as a file.");

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        using var lines = JsonSerializer.DeserializeAsyncEnumerable<JsonElement>(file, topLevelValues: true)
            .ToBlockingEnumerable().GetEnumerator();
        var number = 0L;
        if (Next() is not RawHeader { Format: Kind, Version: >= FirstVersion } header
            || header.Version > VersionWithCatalog)
            throw Invalid(
                $"expected the header of version {FirstVersion} to {VersionWithCatalog} of the format");

        while (true)
        {
            hash.AppendData(JsonMarshal.GetRawUtf8Value(lines.Current));
            hash.AppendData("\n"u8);
            var record = Next() ?? throw Invalid("the file ends before its closing record");
            if (record is RawEnd) break;
            if (VersionFor(record) > header.Version)
                throw Invalid(
                    $"version {header.Version} of the format has no "
                    + (record.HasHeaders() ? "headers"
                        : record is RawErase ? "erases"
                        : record is RawCatalogEntry ? "catalog"
                        : record is RawReminder { IdempotencyKey: not null } ? "keys of messages"
                        : record is RawPauses or RawReminder ? "status of messages"
                        : record is RawProjection ? "such record of a projection"
                        : record is RawErasedKeys ? "erased keys"
                        : record is RawAggregate ? "aggregates" : "command ids"));

            yield return record;
        }

        var end = RawRecord.FromJson(lines.Current);
        if (end != End(hash) && end != EndOfBytesBefore(lines.Current, path))
            throw Invalid("the lines do not have this hash");
        if (Next() is not null) throw Invalid("it follows the closing record");

        RawRecord? Next()
        {
            try
            {
                number++;
                if (!lines.MoveNext()) return null;

                return RawRecord.FromJson(lines.Current) ?? throw Invalid("it is no record");
            }
            catch (Exception e) when (e is JsonException or NotSupportedException)
            {
                throw Invalid(e.Message.TrimEnd('.')
                    + (number == 1 ? ". An export is plain UTF-8, so unpack gzip, and convert UTF-16" : ""));
            }
        }

        InvalidDataException Invalid(string fault) => new(
            $"{path} is no whole export of a journal. Line {number}: {fault}. Export or transfer it again.");
    }

    public IEnumerable<RawRecord> Read() => _isWritten ? Read(_partial) : [];

    // JournalCopy passes all records here before it writes any, so the version is final by then.
    public RawRecord Admit(RawRecord record)
    {
        _version = Math.Max(_version, VersionFor(record));
        return record;
    }

    public void Write(IEnumerable<RawRecord> records)
    {
        using var file = CreatePrivate(_partial);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var record in records.Prepend(new RawHeader(Kind, _version)))
        {
            byte[] line = [.. record.ToJson(), (byte)'\n'];
            hash.AppendData(line);
            file.Write(line);
        }

        file.Write([.. End(hash).ToJson(), (byte)'\n']);
        file.Flush(flushToDisk: true);
        _isWritten = true;
    }

    public void Commit() => File.Move(_partial, path);

    public void Dispose()
    {
        if (File.Exists(_partial)) File.Delete(_partial);
    }

    private static int VersionFor(RawRecord record) => record switch
    {
        _ when record.NeedsCatalog() => VersionWithCatalog,
        _ when record.HasHeaders() => VersionWithHeaders,
        RawAggregate => VersionWithAggregates,
        RawEvent { CommandId: not null } => VersionWithIds,
        _ => FirstVersion,
    };

    // Creates the file through .NET, so that callers get .NET's exceptions, and the folder need not be
    // readable.
    private static FileStream CreatePrivate(string path)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            return new FileStream(path, options);
        }

        // On Windows, reopening the file with OpenFlags.Create restricts it to its owner.
        File.Open(path, options).Dispose();
        using var directory = DirectoryHandle.Open(Path.GetDirectoryName(Path.GetFullPath(path))!);
        directory.OpenFile("create", Path.GetFileName(path), OpenFlags.Write | OpenFlags.Create).Dispose();
        return File.OpenWrite(path);
    }

    // Hashes the raw bytes before the closing record, as sha256sum would, including carriage returns and a
    // byte order mark.
    private static RawEnd? EndOfBytesBefore(JsonElement closing, string path)
    {
        using var file = File.OpenRead(path);
        var buffer = new byte[64 * 1024];
        var tailStart = file.Position = Math.Max(0, file.Length - buffer.Length);
        var tail = buffer.AsSpan(0, file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
        var inTail = tail.LastIndexOf(JsonMarshal.GetRawUtf8Value(closing));
        if (inTail < 0) return null;

        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        file.Position = 0;
        for (var left = tailStart + inTail; left > 0; left -= buffer.Length)
        {
            var block = buffer.AsSpan(0, (int)Math.Min(left, buffer.Length));
            file.ReadExactly(block);
            hash.AppendData(block);
        }

        return End(hash);
    }

    private static RawEnd End(IncrementalHash hash) => new(Convert.ToHexStringLower(hash.GetCurrentHash()));
}
