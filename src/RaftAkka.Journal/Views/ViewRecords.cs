using System.Buffers.Binary;
using System.Security.Cryptography;
using RaftAkka.Persistence.Formats;
using RaftAkka.Protocol.Engines;

namespace RaftAkka.Persistence.Views;

/// <summary>
/// Makes the journal keep the deleted events of a selection. Two releases of a view share one hold, unless
/// their selections differ.
/// </summary>
/// <param name="Token">
/// Identifies the history that view files were built from. A data loss, an import or a new registration
/// changes it.
/// </param>
/// <param name="IsWhole">Whether the journal is known to have all events of the selection.</param>
internal sealed record ViewHold(long Token, bool IsWhole)
{
    /// <summary>
    /// Whether the search for missing events is unfinished. The search counts an id's kept events, and cannot
    /// know the tags of events that were not kept. So until it ends, the hold keeps its ids' events whatever
    /// their tags.
    /// </summary>
    public bool AwaitsSearch { get; init; }

    public static ViewHold Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return new(fields.Number(), fields.Number() > 0)
        {
            AwaitsSearch = fields.HasMore && fields.Number() > 0,
        };
    }

    public byte[] Encode()
    {
        using var fields = new Packer();
        return fields.Number(Token).Number(IsWhole ? 1 : 0).Number(AwaitsSearch ? 1 : 0).ToArray();
    }
}

/// <summary>What all views of a journal share.</summary>
/// <param name="LastErase">The offset of the last notice of an erase.</param>
/// <param name="DroppedThrough">The offset of the last notice that a purge has dropped.</param>
/// <param name="PurgeThrough">The journal's last offset when the last purge began.</param>
internal sealed record ViewMarks(long LastErase, long DroppedThrough, long PurgeThrough)
{
    /// <summary>Counts the changes of the <see cref="SkipTable"/>. It is 0 below feature level 7.</summary>
    public long SkipRevision { get; init; }

    public static ViewMarks Read(IStateReader state) =>
        state.Find(ViewKeys.Marks) is { } stored ? Decode(stored) : new(0, 0, 0);

    public static ViewMarks Decode(ReadOnlySpan<byte> bytes)
    {
        var fields = new Unpacker(bytes);
        return new(fields.Number(), fields.Number(), fields.Number())
        {
            SkipRevision = fields.HasMore ? fields.Number() : 0,
        };
    }

    public void Write(IStateWriter state)
    {
        using var fields = new Packer();
        fields.Number(LastErase).Number(DroppedThrough).Number(PurgeThrough);
        if (SkipRevision > 0) fields.Number(SkipRevision);
        state.Put(ViewKeys.Marks, fields.Written);
    }
}

/// <summary>The history that a view's file was built from, and how far the file has got.</summary>
/// <param name="Token">The <see cref="ViewHold.Token"/>.</param>
/// <param name="BegunAt">
/// The journal's last offset when the file was created. The file has read no event that was erased by then.
/// </param>
/// <param name="Offset">The offset of the last item that the file has applied; 0 if there is none.</param>
/// <param name="Hash">That item's <see cref="HashOf"/>. It tells a journal from a clone of its disk.</param>
internal readonly record struct ViewPosition(long Token, long BegunAt, long Offset = 0, long Hash = 0)
{
    // Hashing the start is enough: a record begins with its id, sequence number, time and writer.
    private const int HashedBytesMax = 8192;

    public static long HashOf(ReadOnlySpan<byte> record) => long.MaxValue
        & BinaryPrimitives.ReadInt64BigEndian(
            SHA256.HashData(record[..Math.Min(record.Length, HashedBytesMax)]));

    public ViewPosition After(long offset, ReadOnlySpan<byte> record) =>
        this with { Offset = offset, Hash = HashOf(record) };
}
