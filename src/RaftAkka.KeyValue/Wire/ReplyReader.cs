using System.Runtime.InteropServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Wire;

/// <summary>
/// Decodes the output of <see cref="Reply"/>. Null means that the answer is invalid for the request. Keys and
/// values are copies, so that keeping one does not keep the whole page in memory. The value of a
/// get may be an exception: see <see cref="Detach"/>.
/// </summary>
internal static partial class ReplyReader
{
    public static ReplyStatus? Status(ReadOnlyMemory<byte> bytes) =>
        bytes.Span is [Reply.FormatVersion, <= (byte)ReplyStatus.Outdated and var status, ..]
            ? (ReplyStatus)status
            : null;

    public static KeyVersion? Put(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var version = Version(ref reader);
        return reader.EndsHere ? version : null;
    }

    public static DeleteResult? Delete(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var result = new DeleteResult(reader.Flag(), reader.I64());
        return reader.EndsHere ? result : null;
    }

    public static CompareAndSwapResult? Swap(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var swapped = reader.Flag();
        var revision = reader.I64();
        KeyVersion? version = reader.Flag() ? Version(ref reader) : null;
        // Explicitly nullable, because a null array would convert to an empty value.
        var value = reader.Flag() ? (ReadOnlyMemory<byte>?)reader.Value().ToArray() : null;
        return reader.EndsHere ? new CompareAndSwapResult(swapped, revision, version, value) : null;
    }

    /// <summary>Decodes the answer to a get. The entry is null if the key does not exist.</summary>
    public static bool TryGet(ReadOnlyMemory<byte> key, ReadOnlyMemory<byte> bytes, out KeyValueEntry? entry)
    {
        entry = null;
        var reader = Body(bytes);
        _ = reader.I64();
        if (reader.Flag())
        {
            var version = Version(ref reader);
            var length = reader.Value().Length;   // The value is the last field.
            entry = new KeyValueEntry(key, Detach(bytes[^length..]), version);
        }

        return reader.EndsHere;
    }

    public static KeyValuePage? List(ReadOnlyMemory<byte> bytes)
    {
        var reader = Body(bytes);
        var revision = reader.I64();
        var entries = Entries(ref reader);
        var next = reader.Key().ToArray();
        if (!reader.EndsHere) return null;
        return new KeyValuePage(revision, entries, next.Length == 0 ? null : (ReadOnlyMemory<byte>?)next);
    }

    // A value that almost fills the received message keeps little else in memory, so it needs no copy.
    private static ReadOnlyMemory<byte> Detach(ReadOnlyMemory<byte> value) =>
        MemoryMarshal.TryGetArray(value, out var part) && value.Length >= part.Array!.Length * 0.9
            ? value
            : value.ToArray();

    private static KeyValueEntry[] Entries(ref ByteReader reader)
    {
        var count = reader.U32();
        if (count > KeyValueLimits.PageEntriesMax)
        {
            reader.Fail();
            return [];
        }

        var entries = new KeyValueEntry[count];
        for (var i = 0; i < entries.Length; i++)
        {
            var key = reader.Key().ToArray();
            var version = Version(ref reader);
            entries[i] = new KeyValueEntry(key, reader.Value().ToArray(), version);
        }

        return entries;
    }

    public static ByteReader Body(ReadOnlyMemory<byte> bytes)
    {
        // Skips version and status, which Status has read.
        var reader = new ByteReader(bytes.Span);
        _ = reader.U16();
        return reader;
    }

    private static KeyVersion Version(ref ByteReader reader)
    {
        var (created, changed, version) = (reader.I64(), reader.I64(), reader.I64());
        return version >= 0
            ? new KeyVersion(created, changed, version)
            : new KeyVersion(created, changed, unchecked(-version)) { Lease = LeaseCodec.ReadId(ref reader) };
    }
}
