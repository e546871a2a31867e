namespace RaftAkka.Protocol.Tests;

public sealed class GrowingReadTests
{
    private static readonly byte[] Data = [.. Enumerable.Range(0, 50_000).Select(at => (byte)(at % 251))];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(4_096)]
    [InlineData(4_097)]
    [InlineData(50_000)]
    public void An_array_has_exactly_the_bytes_that_were_asked_for(int length)
    {
        using var source = new MemoryStream(Data);

        Assert.Equal(Data[..length], GrowingRead.ToArray(source, length));
        Assert.Equal(length, source.Position);
    }

    [Fact]
    public void One_buffer_serves_longer_and_shorter_reads()
    {
        using var source = new MemoryStream(Data);
        byte[] buffer = [];

        foreach (var length in (int[])[10, 9_000, 3, 0, 9_001, 20_000])
        {
            var expected = Data.AsSpan((int)source.Position, length).ToArray();
            GrowingRead.Into(ref buffer, source, length);
            Assert.Equal(expected, buffer[..length]);
        }
    }

    [Fact]
    public void A_wrong_length_costs_at_most_twice_the_bytes_that_exist()
    {
        using var source = new MemoryStream(Data);
        byte[] buffer = [];

        Assert.Throws<EndOfStreamException>(() => GrowingRead.Into(ref buffer, source, int.MaxValue));
        Assert.InRange(buffer.Length, Data.Length, 2 * Data.Length);
    }
}
