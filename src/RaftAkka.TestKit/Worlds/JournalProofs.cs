using RaftAkka.Log;
using RaftAkka.Protocol.Entries;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Worlds;

/// <summary>
/// Finds how many bytes of a log file later records prove to be complete. Only these bytes get damaged, because no log can
/// distinguish damage to its last record from an interrupted write.
/// </summary>
internal static class JournalProofs
{
    public static long ProvenBytes(Inode file)
    {
        var bytes = file.Durable;
        var (offset, proven) = (SegmentHeader.Bytes, 0);
        while (offset < bytes.Length && RecordCodec.TryReadHeader(bytes[offset..], out var header))
        {
            if (header.Kind is JournalRecords.SyncMark or JournalRecords.Seal) proven = offset;
            offset += header.RecordBytes;
        }

        return proven;
    }
}
