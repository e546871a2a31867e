using RaftAkka.Log;
using RaftAkka.TestKit.Disks;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Log;

/// <summary>Valid records that do not belong where they are, as after a stray write.</summary>
public sealed class MisplacedRecordsTests
{
    private const string First = "00000001.seg";
    private const string Second = "00000002.seg";

    private readonly LogRig _rig = new(4096);
    private readonly int _entryAt;
    private readonly int _end;

    public MisplacedRecordsTests()
    {
        var entry = LogRig.Entry(1, 2);
        _rig.Open();
        _rig.Write(LogRig.State(2, "ann"), entry);
        _entryAt = _rig.SegmentedLog.Contents.Locate(At(1)).Offset;
        _end = _entryAt + entry.Record.Length;
    }

    [Fact]
    public void An_impossible_record_stops_the_start()
    {
        Refuses(With(_end, LogRecords.Encode(LogRig.State(2, "bea"))), "cannot change");
        Refuses(With(_end, RecordCodec.Encode(Id(0, 3), LogRecords.HardState, " "u8)), "valid server id");
        Refuses(With(_end, RecordCodec.Encode(Id(1, 2), LogRecords.Base, [])), "has no last entry");
        Refuses(With(_end, LogRecords.EncodeBase(Id(1, 2), Id(5, 2))), "cannot end with");
        Refuses(With(_end, LogRig.Entry(3, 2).Record.Span), "cannot follow a log");
        Refuses(With(SegmentHeader.Bytes, LogRig.Entry(1, 2).Record.Span), "The term and vote here");
    }

    [Fact]
    public void An_impossible_record_is_not_written()
    {
        var log = _rig.SegmentedLog;
        log.Compact(Id(1, 2));

        Assert.Throws<InvalidOperationException>(() => log.Append(LogRig.State(2, "bea")));
        Assert.Throws<InvalidOperationException>(() => log.Append(LogRig.Entry(3, 2)));
        Assert.Throws<InvalidOperationException>(() => log.Compact(Id(5, 1)));
    }

    [Fact]
    public void A_read_does_not_return_another_entry_from_the_place_of_its_own()
    {
        using var file = _rig.Disk.Open(First);
        file.Write(_entryAt, LogRig.Entry(2, 2).Record.Span);

        Assert.Throws<UnusableLogException>(() => _rig.SegmentedLog.Read(At(1), At(1), 100, []));
    }

    [Theory]
    [InlineData(LogRecords.SyncMark)]
    [InlineData(LogRecords.Seal)]
    public void A_mark_for_another_place_is_cut_off(byte kind)
    {
        var disk = With(_end, Mark(kind, _end + 1));

        using var log = Open(disk);

        Assert.Equal((Id(1, 2), new Term(2), 4096 - _end), (log.Contents.Last, log.Doubt, log.BytesCut));
        Assert.Equal(_rig.Disk.Bytes(First), disk.AfterPowerLoss().Bytes(First));
    }

    [Theory]
    [InlineData(LogRecords.SyncMark, 0)]
    [InlineData(LogRecords.Seal, 1)]
    public void Another_mark_in_the_place_of_a_seal_is_replaced(byte kind, int shift)
    {
        _rig.SegmentedLog.EndSegment();
        var disk = With(_end, Mark(kind, _end + shift));

        Open(disk).Dispose();

        Assert.Equal(_rig.Disk.Bytes(First), disk.AfterPowerLoss().Bytes(First));
    }

    [Fact]
    public void A_segment_must_end_as_its_successor_says()
    {
        _rig.SegmentedLog.EndSegment();
        var next = SegmentHeader.Decode(
            _rig.Disk.Bytes(Second).AsSpan(0, SegmentHeader.Bytes), Second, new LogErrors(LogRig.Ann, ""));
        MemoryDisk Before(SegmentHeader header) => With(0, header.Encode(), Second);
        const int lastPlace = 4096 - LogRecords.MarkBytesMax;

        Refuses(Before(next with { PreviousEnd = SegmentHeader.Bytes }), "That file is 4096 bytes long");
        Refuses(Before(next with { PreviousEnd = lastPlace + 1 }), "That file is 4096 bytes long");
        Refuses(Before(next with { PreviousEnd = lastPlace }), "the records continue");
        Refuses(Before(next with { PreviousEnd = _end + 1 }), "the records continue");
        Refuses(Before(next with { PreviousLast = Id(2, 2) }), "its last entry is");
        Refuses(Before(next with { Base = Id(1, 2) }), "its log starts after");
    }

    private static byte[] Mark(byte kind, int at) => LogRecords.EncodeMark(kind, 1, at, LogRig.MarkKey);

    private static SegmentedLog Open(MemoryDisk disk) =>
        SegmentedLog.Open(disk, LogRig.Ann, new LogSettings());

    private static void Refuses(MemoryDisk disk, string fact)
    {
        var refusal = Assert.Throws<UnusableLogException>(() => Open(disk));
        Assert.Contains(fact, refusal.Message, StringComparison.Ordinal);

        // A repair moves the files away. This disk refuses to delete one that is still open.
        Assert.All(disk.List(), disk.Delete);
    }

    private MemoryDisk With(int offset, ReadOnlySpan<byte> record, string file = First)
    {
        var disk = _rig.Disk.Copy();
        var bytes = disk.Bytes(file);
        record.CopyTo(bytes.AsSpan(offset));
        disk.Put(file, bytes);
        return disk;
    }
}
