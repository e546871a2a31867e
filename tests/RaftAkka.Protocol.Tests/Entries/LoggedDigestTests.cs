namespace RaftAkka.Protocol.Tests.Entries;

public sealed class LoggedDigestTests
{
    private const string Format = "000102030405060708090a0b0c0d0e0f";
    private const string Hash = "f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff";
    private const string Magic = "5261667444696731";
    private const string Entry = "0300000000000000" + "2a00000000000000";

    [Fact]
    public void The_bytes_never_change()
    {
        var digest = new LoggedDigest(new EntryId(new Term(3), new LogIndex(42)), Format, Hash);

        Assert.Equal(Magic + Entry + Format + Hash, Convert.ToHexStringLower(digest.Encode()));
        Assert.Equal(digest, LoggedDigest.Decode(digest.Encode()));
    }

    [Theory]
    [InlineData("")]
    [InlineData(Magic + Entry + Format)]
    [InlineData(Magic + Entry + Format + Hash + "00")]
    [InlineData("5261667444696732" + Entry + Format + Hash)]
    [InlineData(Magic + "0300000000000000" + "ffffffffffffffff" + Format + Hash)]
    public void Any_other_payload_is_no_digest(string hex) =>
        Assert.Null(LoggedDigest.Decode(Convert.FromHexString(hex)));
}
