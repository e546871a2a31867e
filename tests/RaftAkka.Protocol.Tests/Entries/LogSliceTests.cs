namespace RaftAkka.Protocol.Tests.Entries;

public sealed class LogSliceTests
{
    [Fact]
    public void A_slice_is_decoded_from_its_records()
    {
        var slice = LogSlice.Of(Entry(4, 2, "a"), Entry(5, 2), Entry(6, 7, "ccc"));
        var bytes = new byte[slice.RecordBytes];
        slice.CopyRecordsTo(bytes);

        Assert.True(LogSlice.TryDecode(bytes, out var decoded));

        Assert.Equal(slice.Select(entry => entry.Id), decoded.Select(entry => entry.Id));
        Assert.Equal(bytes.Length, decoded.RecordBytes);
        Assert.Equal(3 * RecordCodec.HeaderBytes + 4, decoded.RecordBytes);
        Assert.Equal("4@2..6@7", decoded.ToString());
    }

    [Fact]
    public void No_bytes_are_an_empty_slice()
    {
        Assert.True(LogSlice.TryDecode(default, out var slice));
        Assert.Same(LogSlice.Empty, slice);
        Assert.Equal("none", slice.ToString());
    }

    [Fact]
    public void Entries_with_a_gap_or_a_decreasing_term_are_refused()
    {
        Assert.Throws<ArgumentException>(() => LogSlice.Of(Entry(1, 1), Entry(3, 1)));
        Assert.Throws<ArgumentException>(() => LogSlice.Of(Entry(1, 1), Entry(1, 1)));
        Assert.Throws<ArgumentException>(() => LogSlice.Of(Entry(1, 2), Entry(2, 1)));

        Assert.False(Decodes(Entry(1, 1), Entry(3, 1)));
        Assert.False(Decodes(Entry(1, 2), Entry(2, 1)));
        Assert.True(Decodes(Entry(1, 1), Entry(2, 1)));
    }

    [Fact]
    public void A_flipped_bit_or_a_missing_byte_is_detected()
    {
        var slice = LogSlice.Of(Entry(4, 2, "a"), Entry(5, 2), Entry(6, 7, "ccc"));
        var bytes = new byte[slice.RecordBytes];
        slice.CopyRecordsTo(bytes);

        Assert.All(Corrupted.InOneBit(bytes), damaged => Assert.False(LogSlice.TryDecode(damaged, out _)));

        // A cut between two records leaves a shorter slice; any other cut leaves an invalid one.
        Assert.All(Corrupted.CutShort(bytes).Skip(1), part => Assert.Equal(part.Length is 29 or 57, LogSlice.TryDecode(part, out _)));
    }

    [Fact]
    public void A_slice_can_be_cut_at_its_start()
    {
        var slice = LogSlice.Of(Entry(4, 2), Entry(5, 2), Entry(6, 7));

        Assert.Same(slice, slice.From(0));
        Assert.Equal("6@7", slice.From(2).ToString());
        Assert.True(slice.From(3).IsEmpty);
        Assert.Equal((4, 6), (slice.First.Index.Value, slice.Last.Index.Value));
        Assert.Equal(5, slice[1].Index.Value);
    }

    private static bool Decodes(params LogEntry[] entries) =>
        LogSlice.TryDecode(entries.SelectMany(entry => entry.Record.ToArray()).ToArray(), out _);

    private static LogEntry Entry(long index, long term, string payload = "") =>
        LogEntryTests.Entry(index, term, payload);
}
