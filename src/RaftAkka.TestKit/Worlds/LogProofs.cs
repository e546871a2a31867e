using RaftAkka.Log;
using RaftAkka.Protocol.Entries;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.TestKit.Worlds;

/// <summary>Finds the records of a log file, so that faults can aim at them.</summary>
internal static class LogProofs
{
    /// <summary>
    /// The bytes that later records prove to be complete. Flipped reads hit only these: they strike any number
    /// of servers, and each server would cut off a last record that looks torn.
    /// </summary>
    public static long ProvenBytes(Inode file) =>
        Records(file).LastOrDefault(record => record.Kind is LogRecords.SyncMark or LogRecords.Seal).Start;

    /// <summary>The valid records on the disk, in order.</summary>
    public static List<(int Start, int End, byte Kind)> Records(Inode file)
    {
        List<(int, int, byte)> records = [];
        var offset = SegmentHeader.Bytes;
        while (offset < file.Durable.Length && RecordCodec.TryReadHeader(file.Durable[offset..], out var header))
            records.Add((offset, offset += header.RecordBytes, header.Kind));
        return records;
    }
}
