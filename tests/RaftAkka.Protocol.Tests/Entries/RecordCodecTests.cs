namespace RaftAkka.Protocol.Tests.Entries;

public sealed class RecordCodecTests
{
    private static readonly EntryId Id = new(new Term(0x0102030405060708), new LogIndex(0x1112131415161718));

    // These bytes are on disks and between servers of different releases.
    [Fact]
    public void A_record_has_these_bytes()
    {
        var record = RecordCodec.Encode(Id, 3, "abc"u8);

        Assert.Equal(
            "1f000000" + "f27bea5f" + "0807060504030201" + "1817161514131211" + "03" + "01" + "0000"
            + "616263",
            Convert.ToHexStringLower(record));
    }

    // The log's own records have neither a term nor an index.
    [Fact]
    public void A_record_can_have_term_and_index_0()
    {
        Assert.True(RecordCodec.TryReadHeader(RecordCodec.Encode(EntryId.Zero, 3, []), out var header));
        Assert.Equal(EntryId.Zero, header.Id);
    }

    [Fact]
    public void A_record_with_a_time_has_these_bytes()
    {
        var record = RecordCodec.Encode(Id, 3, "abc"u8, DateTimeOffset.FromUnixTimeMilliseconds(0x2122232425));

        Assert.Equal(
            "27000000" + "bb0ef547" + "0807060504030201" + "1817161514131211" + "03" + "02" + "0000"
            + "2524232221000000" + "616263",
            Convert.ToHexStringLower(record));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(RecordCodec.PayloadBytesMax)]
    public void A_record_with_a_time_reads_back(int payloadBytes)
    {
        var time = new DateTimeOffset(2026, 5, 1, 12, 0, 0, 123, TimeSpan.Zero);
        var record = RecordCodec.Encode(Id, 3, new byte[payloadBytes], time);

        Assert.True(RecordCodec.TryReadHeader(record, out var header));

        Assert.Equal(new RecordHeader(Id, 3, record.Length) { Time = time }, header);
        Assert.Equal(payloadBytes, record.Length - header.PayloadOffset);
        Assert.InRange(record.Length, 0, RecordCodec.RecordBytesMax);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(long.MaxValue)]
    public void A_time_that_no_calendar_has_makes_a_record_unsound(long milliseconds)
    {
        var record = RecordCodec.Encode(Id, 3, [], DateTimeOffset.UnixEpoch);
        BitConverter.TryWriteBytes(record.AsSpan(RecordCodec.HeaderBytes), milliseconds);
        BitConverter.TryWriteBytes(record.AsSpan(4), Crc32C.Compute(record.AsSpan(0, 4), record.AsSpan(8)));

        Assert.False(RecordCodec.TryReadHeader(record, out _));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(65_536)]
    [InlineData(RecordCodec.PayloadBytesMax)]
    public void A_record_of_any_size_is_decoded_whatever_follows_it(int payloadBytes)
    {
        var payload = new byte[payloadBytes];
        new Random(payloadBytes).NextBytes(payload);
        var record = RecordCodec.Encode(Id, 0xF0, payload);

        Assert.True(RecordCodec.TryReadHeader([.. record, 1, 2, 3], out var header));

        Assert.Equal(new RecordHeader(Id, 0xF0, record.Length), header);
        Assert.True(record.AsSpan(RecordCodec.HeaderBytes).SequenceEqual(payload));
    }

    [Fact]
    public void A_payload_above_the_limit_is_refused() =>
        Assert.Throws<ArgumentOutOfRangeException>(() =>
            RecordCodec.Encode(Id, 3, new byte[RecordCodec.PayloadBytesMax + 1]));

    [Fact]
    public void A_flipped_bit_is_detected()
    {
        var record = RecordCodec.Encode(Id, 3, "a payload"u8);

        Assert.All(Corrupted.InOneBit(record), damaged => Assert.False(RecordCodec.TryReadHeader(damaged, out _)));
    }

    [Fact]
    public void A_truncated_record_is_detected()
    {
        var record = RecordCodec.Encode(Id, 3, "a payload"u8);

        Assert.All(Corrupted.CutShort(record), part => Assert.False(RecordCodec.TryReadHeader(part, out _)));
    }

    [Fact]
    public void Random_bytes_are_refused_without_an_exception()
    {
        var samples = Samples.Draw(seed: 1, count: 100_000, RandomRecord);

        Assert.All(samples, bytes => Assert.False(RecordCodec.TryReadHeader(bytes, out _)));
    }

    // Half of the records have a plausible length field.
    private static byte[] RandomRecord(Random random)
    {
        var bytes = Samples.Bytes(random, lengthLimit: 100);
        if (bytes.Length > 4 && random.Next(2) == 0) BitConverter.TryWriteBytes(bytes, random.Next(-1, bytes.Length + 2));
        return bytes;
    }
}
