using System.Buffers.Binary;

namespace RaftAkka.Protocol.Tests.Entries;

public sealed class LogEntryTests
{
    [Theory]
    [InlineData(EntryKind.NoOp, 1)]
    [InlineData(EntryKind.RegisterSession, 2)]
    [InlineData(EntryKind.Commands, 3)]
    [InlineData(EntryKind.Digest, 4)]
    [InlineData(EntryKind.Clock, 6)]
    internal void A_kind_keeps_its_number(EntryKind kind, byte number) =>
        Assert.Equal(number, Entry(1, 1, kind: kind).Record.Span[24]);

    [Fact]
    public void A_decoded_entry_equals_the_encoded_one_and_shares_its_bytes()
    {
        var entry = Entry(7, 3, "payload");
        byte[] bytes = [.. entry.Record.Span, 9, 9];

        Assert.True(LogEntry.TryDecode(bytes, out var decoded));

        Assert.Equal((entry.Id, entry.Kind), (decoded.Id, decoded.Kind));
        Assert.True(decoded.Payload.Span.SequenceEqual("payload"u8));
        Assert.True(decoded.Record.Span.Overlaps(bytes));
        Assert.Equal("7@3 Commands", decoded.ToString());
    }

    // Otherwise the leader's state machine would get another time than the others.
    [Fact]
    public void An_entry_has_the_same_time_where_it_was_created_and_where_it_is_read()
    {
        var time = new DateTimeOffset(2026, 5, 1, 14, 0, 0, 123, 456, TimeSpan.FromHours(2));
        var entry = LogEntry.Create(new EntryId(new Term(1), new LogIndex(1)), EntryKind.Commands, "payload"u8, time);

        Assert.True(LogEntry.TryDecode(entry.Record, out var decoded));

        Assert.Equal(new DateTimeOffset(2026, 5, 1, 12, 0, 0, 123, TimeSpan.Zero), entry.Time);
        Assert.Equal((entry.Time, TimeSpan.Zero), (decoded.Time, decoded.Time!.Value.Offset));
        Assert.Equal("payload"u8, decoded.Payload.Span);
        Assert.Equal("payload"u8, entry.Payload.Span);
    }

    [Fact]
    public void A_time_before_1970_becomes_1970() => Assert.Equal(
        DateTimeOffset.UnixEpoch,
        LogEntry.Create(new EntryId(new Term(1), new LogIndex(1)), EntryKind.Commands, [], DateTimeOffset.MinValue).Time);

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(0x7F)]
    [InlineData(0xF0)]
    public void A_valid_record_of_an_unknown_kind_is_not_an_entry(byte kind) =>
        Assert.False(LogEntry.TryDecode(RecordCodec.Encode(Entry(1, 1).Id, kind, []), out _));

    [Fact]
    public void An_entry_with_index_0_is_refused() =>
        Assert.False(LogEntry.TryDecode(RecordCodec.Encode(EntryId.Zero, (byte)EntryKind.NoOp, []), out _));

    [Theory]
    [InlineData(8, -1)]
    [InlineData(16, -1)]
    [InlineData(25, 2)]   // With a time, for which it is too short.
    [InlineData(25, 3)]
    [InlineData(26, 1)]
    [InlineData(27, 1)]
    public void A_valid_checksum_does_not_excuse_an_invalid_field(int offset, sbyte value)
    {
        var bytes = Entry(1, 1).Record.ToArray();
        if (offset < 24) BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(offset), value);
        else bytes[offset] = (byte)value;
        BinaryPrimitives.WriteUInt32LittleEndian(
            bytes.AsSpan(4), Crc32C.Compute(bytes.AsSpan(0, 4), bytes.AsSpan(8)));

        Assert.False(LogEntry.TryDecode(bytes, out _));
    }

    internal static LogEntry Entry(
        long index, long term, string payload = "", EntryKind kind = EntryKind.Commands) =>
        LogEntry.Create(
            new EntryId(new Term(term), new LogIndex(index)), kind,
            System.Text.Encoding.ASCII.GetBytes(payload));
}
