using RaftAkka.Log;
using RaftAkka.TestKit.Disks;

namespace RaftAkka.Tests.Log;

public sealed class SegmentScannerTests
{
    private const int Length = 9000;

    // The search reads 4,096 bytes at a time.
    [Theory]
    [InlineData(0)]
    [InlineData(4092)]
    [InlineData(4093)]
    [InlineData(4095)]
    [InlineData(4096)]
    [InlineData(Length - LogRecords.MarkBytesMax)]
    public void A_mark_is_found_wherever_it_is(int at)
    {
        var scanner = Scanner((at, Mark(LogRecords.SyncMark, at)));

        Assert.Equal(at, scanner.FindMark(0));
        Assert.Equal(at, scanner.FindMark(at));
    }

    [Fact]
    public void What_only_resembles_a_mark_is_skipped()
    {
        var damaged = Mark(LogRecords.SyncMark, 100);
        damaged[4] ^= 1;

        var scanner = Scanner(
            (100, damaged), (200, Mark(LogRecords.SyncMark, 201)), (300, Mark(LogRecords.Base, 300)),
            (400, Mark(LogRecords.Seal, 400)));

        Assert.Equal(400, scanner.FindMark(0));
        Assert.Null(scanner.FindMark(401));
    }

    [Theory]
    [InlineData(RecordCodec.HeaderBytes, true)]
    [InlineData(RecordCodec.HeaderBytes - 1, false)]
    [InlineData(3, false)]
    public void A_record_at_the_end_of_the_file_must_be_whole(int room, bool isRead)
    {
        var scanner = Scanner((Length - room, LogRecords.Encode(LogRig.State(1))[..room]));

        Assert.Equal(isRead, scanner.TryRead(Length - room, out _, out _));
    }

    [Fact]
    public void A_length_beyond_all_limits_is_no_record()
    {
        Assert.False(Scanner((0, [0xFF, 0xFF, 0xFF, 0xFF])).TryRead(0, out _, out _));
    }

    [Fact]
    public void A_record_may_fill_all_that_the_scanner_holds()
    {
        var record = LogRig.Entry(1, 1, Length - RecordCodec.HeaderBytes).Record.ToArray();

        Assert.True(Scanner((0, record)).TryRead(0, out _, out _));
    }

    private static byte[] Mark(byte kind, int at) => LogRecords.EncodeMark(kind, 1, at, LogRig.MarkKey);

    private static SegmentScanner Scanner(params (int At, byte[] Bytes)[] parts)
    {
        var file = new MemoryDisk().Create("segment");
        file.Allocate(Length);
        foreach (var (at, bytes) in parts) file.Write(at, bytes);
        var header = new SegmentHeader(LogRig.Ann, 1, Length, 0, default, default, default, LogRig.MarkKey);
        return new SegmentScanner(new Segment(header, file), Length);
    }
}
