using Google.Protobuf;
using RaftAkka.Wire;
using Proto = RaftAkka.Wire.Proto;

namespace RaftAkka.Tests.Wire;

public sealed class WitnessWireTests
{
    private readonly RaftSerializer _serializer = new(null!);

    [Fact]
    public void The_announcement_and_the_flag_are_decoded()
    {
        var connected = WireMessages.Golden.OfType<ClientConnected>().Single();
        var queries = new SendQueries(1, new byte[3]);

        Assert.False(Decoded(connected).SupportsWitnesses);
        Assert.True(Decoded(connected with { SupportsWitnesses = true }).SupportsWitnesses);
        Assert.False(Decoded(queries).HasWitnesses);
        Assert.True(Decoded(queries with { HasWitnesses = true }).HasWitnesses);
    }

    [Fact]
    public void A_quorum_is_decoded_by_both_codecs()
    {
        var quorum = new ReadQuorum(
            new("a"), new Term(5), [new(new("a"), new(7)), new(new("b"), default)], [new(new("c"), new(9))]);
        var results = new BatchResults(1, []) { Quorum = quorum };
        var bytes = _serializer.ToBinary(results);

        Same.Message(quorum, Decoded(results).Quorum!);
        Assert.Equal(bytes, Proto.BatchResults.Parser.ParseFrom(bytes).ToByteArray());
        Assert.Equal(
            "08011a180a016110051a050a016110071a030a016222050a01631009", Convert.ToHexStringLower(bytes));
    }

    // Such an answer must never pass for one that needs no witnesses.
    [Theory]
    [InlineData(0, 1, "no voters"), InlineData(2, 1, "twice"), InlineData(65, 65, "more than 64")]
    public void An_answer_with_an_impossible_quorum_is_refused(int voters, int names, string reason)
    {
        var all = Enumerable.Range(0, voters).Select(at => new Proto.VoterDisk { Server = $"n{at % names}" });
        var results = new Proto.BatchResults { Batch = 1, Quorum = new() { Voters = { all } } };

        var refusal = Assert.Throws<WireFormatException>(
            () => _serializer.FromBinary(results.ToByteArray(), Manifests.BatchResults));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private T Decoded<T>(T message) where T : notnull =>
        (T)_serializer.FromBinary(_serializer.ToBinary(message), _serializer.Manifest(message));
}
