namespace RaftAkka.Protocol.Tests.Entries;

public sealed class LoggedDigestTests
{
    private const string Format = "000102030405060708090a0b0c0d0e0f";
    private const string Hash = "f0f1f2f3f4f5f6f7f8f9fafbfcfdfeff";
    private const string Magic = "5261667444696731";
    private const string Entry = "0300000000000000" + "2a00000000000000";
    private const string Result = "05000000" + "02000000" + "07000000" + "01efcdab";

    [Fact]
    public void The_bytes_never_change()
    {
        ResultHash[] results = [new(new LogIndex(37), new LogIndex(40), Member: 7, Hash: 0xabcdef01)];
        var digest = new LoggedDigest(new EntryId(new Term(3), new LogIndex(42)), Format, Hash, results);

        var decoded = LoggedDigest.Decode(digest.Encode())!;

        Assert.Equal(Magic + Entry + Format + Hash + Result, Convert.ToHexStringLower(digest.Encode()));
        Assert.Equal(digest, decoded with { Results = results });
        Assert.Equal(results, decoded.Results);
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
