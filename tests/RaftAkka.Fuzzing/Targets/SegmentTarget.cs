using System.Buffers.Binary;
using RaftAkka.Log;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Entries;
using RaftAkka.Protocol.Membership;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Fuzzing.Targets;

/// <summary>The only segment of a log, as a server finds it at its start.</summary>
internal sealed class SegmentTarget() : FuzzTarget("segments")
{
    private const int SegmentBytes = 4096;
    private const int HeaderBytes = 512;

    private static readonly LogIdentity Identity = new(new("orders"), new("raft"), new("n1"));
    private static readonly LogSettings Settings = new() { SegmentBytes = SegmentBytes, TailBytesMax = SegmentBytes };

    public override IEnumerable<byte[]> Seeds()
    {
        var disk = new MemoryDisk { DeletesOpenFiles = true };
        using (var journal = SegmentedLog.Open(disk, Identity, Settings, new DiskId(9)))
        {
            yield return First(disk);

            journal.Append(new HardState(new(1), new("n2")));
            journal.Append(LogEntry.Create(new(new(1), new(1)), EntryKind.NoOp, []));
            journal.Append(LogEntry.Create(new(new(1), new(2)), EntryKind.Commands, EntryTarget.Batch()));
            journal.Sync();
            journal.WriteMark();
        }

        yield return First(disk);
    }

    protected override void Decode(byte[] input)
    {
        if (input.Length > 4 * SegmentBytes) return;

        RepairHeader(input);
        if (input.Length > HeaderBytes) Checksums.RepairRecords(input.AsSpan(HeaderBytes));
        var disk = new MemoryDisk { DeletesOpenFiles = true };
        disk.Put("00000001.seg", input);
        try
        {
            using (SegmentedLog.Open(disk, Identity, Settings)) { }
            using (SegmentedLog.Open(disk, Identity, Settings)) { }   // What was recovered once is sound.
        }
        catch (UnusableLogException)
        {
            return;
        }
    }

    private static void RepairHeader(byte[] input)
    {
        if (input.Length < HeaderBytes) return;

        var header = input.AsSpan(0, HeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(header[12..], Crc32C.Compute(header[..12], header[16..]));
    }

    private static byte[] First(MemoryDisk disk)
    {
        var file = disk.Open("00000001.seg");
        var bytes = new byte[file.Length];
        file.Read(0, bytes);
        return bytes;
    }
}
