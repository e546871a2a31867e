using System.Buffers.Binary;
using RaftAkka.Tcp;
using RaftAkka.Testing;

namespace RaftAkka.Tests.Tcp;

public sealed class FrameReaderTests
{
    private const int FrameBytesMax = 1_310_720;

    private static readonly byte[][] Payloads = [[1], [], [2, 3, 4, 5, 6], [7, 8]];

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Frames_are_complete_however_the_bytes_are_split(bool littleEndian)
    {
        var bytes = Payloads.SelectMany(payload => Frame(payload, littleEndian)).ToArray();
        var cuts = from first in Enumerable.Range(0, bytes.Length + 1)
                   from second in Enumerable.Range(first, bytes.Length + 1 - first)
                   select (first, second);

        Assert.All(cuts, cut =>
        {
            var reader = new FrameReader(FrameBytesMax, littleEndian);

            var found = Take(reader, bytes[..cut.first]);
            found.AddRange(Take(reader, bytes[cut.first..cut.second]));
            found.AddRange(Take(reader, bytes[cut.second..]));

            Assert.Equal(Payloads, found.Select(payload => payload.ToArray()));
        });
    }

    [Fact]
    public void The_buffer_of_a_large_frame_is_released()
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        var large = new byte[FrameBytesMax];
        new Random(1).NextBytes(large);
        var bytes = Frame(large, littleEndian: true).Concat(Frame([9], littleEndian: true)).ToArray();

        var found = TakeInPieces(reader, bytes, pieceBytesMax: 50_000);

        Assert.Equal(2, found.Count);
        Assert.True(large.AsSpan().SequenceEqual(found[0].Span));
        Assert.Equal([9], found[1].ToArray());
        Assert.Equal(FrameReader.BusyBytes, reader.Held);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(FrameReader.BusyBytes - sizeof(int))]
    [InlineData(FrameReader.BusyBytes - sizeof(int) + 1)]
    [InlineData(300_000)]
    public void Later_frames_do_not_change_a_frame_that_is_kept(int length)
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        byte[][] sent = [.. Enumerable.Range(1, 3).Select(fill => Enumerable.Repeat((byte)fill, length).ToArray())];

        var kept = TakeInPieces(reader, [.. sent.SelectMany(one => Frame(one, littleEndian: true))], 50_000);

        Assert.Equal(sent.Length, kept.Count);
        Assert.All(sent.Zip(kept), pair => Assert.True(pair.Second.Span.SequenceEqual(pair.First)));
    }

    [Fact]
    public void A_large_frame_is_kept_without_a_copy()
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        var bytes = Frame(new byte[300_000], littleEndian: true);
        TakeInPieces(reader, bytes[..^1], pieceBytesMax: 50_000);
        var lastByte = reader.Free;

        var kept = Assert.Single(TakeInPieces(reader, bytes[^1..], pieceBytesMax: 1));

        Assert.True(kept.Span.Overlaps(lastByte));
    }

    [Theory]
    [InlineData(300_000, 300_000 + sizeof(int))]
    [InlineData(FrameBytesMax, 300_000)]
    public void After_a_large_frame_the_next_gets_as_much_memory_at_once(int length, int held)
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        TakeInPieces(reader, Frame(new byte[300_000], littleEndian: true), pieceBytesMax: 50_000);

        Take(reader, Frame(new byte[length], littleEndian: true)[..FrameReader.BusyBytes]);

        Assert.Equal(held, reader.Held);
    }

    [Fact]
    public void The_buffer_of_an_idle_connection_is_small()
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        Assert.Equal(0, reader.Held);
        Assert.Equal(FrameReader.IdleBytes, reader.Free.Count);

        Take(reader, Frame(new byte[10_000], littleEndian: true)[..FrameReader.IdleBytes]);
        Assert.Equal(FrameReader.BusyBytes, reader.Held);

        Take(reader, Frame(new byte[10_000], littleEndian: true)[FrameReader.IdleBytes..]);
        Repeat.Times(4, _ => Take(reader, Frame([1], littleEndian: true)));
        Assert.Equal(FrameReader.IdleBytes, reader.Held);

        reader.Release();
        Assert.Equal(0, reader.Held);
    }

    [Fact]
    public void The_length_of_a_frame_alone_allocates_nothing()
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);

        Take(reader, Frame(new byte[FrameBytesMax], littleEndian: true)[..10]);

        Assert.Equal(FrameReader.IdleBytes - 10, reader.Free.Count);
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(FrameBytesMax + 1)]
    [InlineData(int.MaxValue)]
    public void An_invalid_length_is_detected_before_the_frame_is_buffered(int length)
    {
        var reader = new FrameReader(FrameBytesMax, littleEndian: true);
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, length);
        bytes.CopyTo(reader.Free.AsSpan());
        reader.Add(bytes.Length);

        Assert.Equal(FrameReader.FrameStatus.InvalidLength, reader.Next(out var announced, out _));
        Assert.Equal(length, announced);
        Assert.True(reader.Free.Count < FrameReader.BusyBytes);
    }

    private static List<ReadOnlyMemory<byte>> TakeInPieces(FrameReader reader, byte[] bytes, int pieceBytesMax)
    {
        var found = new List<ReadOnlyMemory<byte>>();
        for (var at = 0; at < bytes.Length;)
        {
            var some = Math.Min(Math.Min(pieceBytesMax, reader.Free.Count), bytes.Length - at);
            found.AddRange(Take(reader, bytes[at..(at + some)]));
            at += some;
        }

        return found;
    }

    private static byte[] Frame(byte[] payload, bool littleEndian)
    {
        var bytes = new byte[sizeof(int) + payload.Length];
        if (littleEndian) BinaryPrimitives.WriteInt32LittleEndian(bytes, payload.Length);
        else BinaryPrimitives.WriteInt32BigEndian(bytes, payload.Length);
        payload.CopyTo(bytes, sizeof(int));
        return bytes;
    }

    private static List<ReadOnlyMemory<byte>> Take(FrameReader reader, byte[] bytes)
    {
        bytes.CopyTo(reader.Free.AsSpan());
        reader.Add(bytes.Length);
        var found = new List<ReadOnlyMemory<byte>>();
        while (reader.Next(out var length, out _) == FrameReader.FrameStatus.Complete) found.Add(reader.Keep(length));
        return found;
    }
}
