using RaftAkka.Protocol;

namespace RaftAkka.Log;

/// <summary>An open segment of a log.</summary>
internal sealed class Segment(SegmentHeader header, IDiskFile file) : IDisposable
{
    public SegmentHeader Header => header;

    public IDiskFile File => file;

    public string Name { get; } = header.Name;

    public long Number => header.Number;

    public int Length => header.Length;

    /// <summary>The length of a mark or seal in this segment.</summary>
    public int MarkBytes => LogRecords.MarkBytes(header.MarkKey);

    /// <summary>Encodes a mark or a seal for an offset in this segment.</summary>
    public byte[] EncodeMark(byte kind, long offset) =>
        LogRecords.EncodeMark(kind, header.Number, offset, header.MarkKey);

    /// <summary>Whether a valid mark or seal is at the position in its payload.</summary>
    public bool IsMarkAt(ReadOnlySpan<byte> record, long offset) =>
        LogRecords.IsMarkAt(record, header.Number, offset, header.MarkKey);

    /// <summary>
    /// Creates a segment that starts with term and vote, so that it needs no earlier one. A crash at any step
    /// leaves either a file with an unfinished name or the complete segment: the file gets its name only
    /// after its bytes are durable, and is used only after its name is durable.
    /// </summary>
    /// <param name="disk">The directory.</param>
    /// <param name="header">The segment's header.</param>
    /// <param name="state">The term and vote.</param>
    /// <param name="replaces">
    /// Whether an existing segment with this number may be replaced, because this log created it and
    /// never used it.
    /// </param>
    /// <param name="errors">Creates the error for an existing file.</param>
    public static Segment Create(IDisk disk, SegmentHeader header, HardState state, bool replaces, LogErrors errors)
    {
        var unfinished = SegmentHeader.UnfinishedNameOf(header.Number);
        var file = disk.Create(unfinished);
        try
        {
            file.Allocate(header.Length);
            file.Write(0, header.Encode());
            file.Write(SegmentHeader.Bytes, LogRecords.Encode(state));
            file.Sync();
            file.Dispose();   // Reopened below, so that its errors show the final name.
            if (replaces) disk.Rename(unfinished, header.Name);
            else if (!disk.TryRenameNew(unfinished, header.Name)) throw errors.FileExists(header.Name);
            disk.SyncDirectory();
            return new Segment(header, disk.Open(header.Name));
        }
        catch (DiskException e) when (e.IsTemporary)
        {
            file.Dispose();
            disk.Delete(unfinished);   // Free the reserved space while waiting for more.
            throw;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Opens a segment and verifies its header.</summary>
    public static Segment Open(IDisk disk, long number, LogIdentity identity, LogErrors errors)
    {
        var name = SegmentHeader.NameOf(number);
        var file = disk.Open(name);
        try
        {
            Span<byte> bytes = stackalloc byte[SegmentHeader.Bytes];
            bytes = bytes[..file.Read(0, bytes)];
            var header = SegmentHeader.Decode(bytes, name, errors);

            if (header.Identity != identity) throw errors.ForeignLog(name, header.Identity);
            if (header.Number != number)
                throw errors.Damaged(
                    name, 16, $"it has the header of segment {header.Name}", "The file was renamed.");
            if (header.Length != file.Length) throw errors.WrongLength(name, file.Length, header.Length);
            return new Segment(header, file);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    public void Dispose() => file.Dispose();
}
