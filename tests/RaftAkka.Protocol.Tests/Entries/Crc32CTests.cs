using System.Text;

namespace RaftAkka.Protocol.Tests.Entries;

public sealed class Crc32CTests
{
    [Fact]
    public void The_check_values_of_the_standard_are_reproduced()
    {
        // The usual check word, and the examples of RFC 3720, B.4.
        Assert.Equal(0xE3069283u, Crc32C.Compute("123456789"u8));
        Assert.Equal(0x8A9136AAu, Crc32C.Compute(new byte[32]));
        Assert.Equal(0x62A8AB43u, Crc32C.Compute([.. Enumerable.Repeat((byte)0xFF, 32)]));
        Assert.Equal(0x46DD794Eu, Crc32C.Compute([.. Enumerable.Range(0, 32).Select(i => (byte)i)]));
        Assert.Equal(0x113FDB5Cu, Crc32C.Compute([.. Enumerable.Range(0, 32).Select(i => (byte)(31 - i))]));
        Assert.Equal(0u, Crc32C.Compute([]));
    }

    [Fact]
    public void Two_pieces_have_the_checksum_of_the_whole()
    {
        var bytes = Encoding.ASCII.GetBytes("some bytes of a length that is no multiple of eight");

        Assert.All(Enumerable.Range(0, bytes.Length + 1), cut =>
            Assert.Equal(Crc32C.Compute(bytes), Crc32C.Compute(bytes.AsSpan(0, cut), bytes.AsSpan(cut))));
    }

    [Fact]
    public void A_checksum_can_be_continued()
    {
        var bytes = Encoding.ASCII.GetBytes("some bytes that come in pieces, each of another length");
        var checksum = Samples.GrowingPieces(bytes).Aggregate(0u, (sum, piece) => Crc32C.Continue(sum, piece));

        Assert.Equal(Crc32C.Compute(bytes), checksum);
    }

    [Fact]
    public void The_result_agrees_with_the_definition_for_every_length()
    {
        var random = new Random(1);

        Assert.All(Enumerable.Range(0, 200), length =>
        {
            var bytes = new byte[length];
            random.NextBytes(bytes);
            Assert.Equal(BitByBit(bytes), Crc32C.Compute(bytes));
        });
    }

    private static uint BitByBit(byte[] bytes)
    {
        var crc = ~0u;
        foreach (var value in bytes)
        {
            crc ^= value;
            for (var bit = 0; bit < 8; bit++) crc = (crc & 1) != 0 ? (crc >> 1) ^ 0x82F63B78u : crc >> 1;
        }

        return ~crc;
    }
}
