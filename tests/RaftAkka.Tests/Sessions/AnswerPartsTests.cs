using RaftAkka.Machine;
using RaftAkka.Protocol.Sessions;
using RaftAkka.Server.Messages;

namespace RaftAkka.Tests.Sessions;

public sealed class AnswerPartsTests : SessionTest
{
    [Theory]
    [InlineData(0, new[] { 5 })]   // A client of 0.4.0.
    [InlineData(2100, new[] { 2, 1, 1, 1 })]
    [InlineData(1, new[] { 1, 1, 1, 1, 1 })]
    public void An_answer_is_split_into_the_parts_that_the_client_asks_for(int partBytes, int[] counts)
    {
        int[] sizes = [1000, 1000, 1000, 5000, 1000];
        var results = sizes
            .Select((bytes, at) => new CommandResult(new(at + 1), CommandStatus.Done, new byte[bytes]))
            .ToArray();
        StartSession().Tell(new SendQueries(3, Payload()) { AnswerPartBytes = partBytes }, Ann.Ref);
        Server.ExpectMsg<ValidatedQueries>();

        Server.Reply(new QueriesAnswered(3, results));

        var parts = counts.Select(_ => Ann.ExpectMsg<BatchResults>()).ToList();
        Assert.Equal(counts, parts.Select(part => part.Results.Count));
        Assert.Equal(results, parts.SelectMany(part => part.Results));
        Assert.Equal(parts.Count - 1, parts.FindIndex(part => !part.Continues));
    }

    [Fact]
    public void Each_part_of_an_unconfirmed_answer_names_the_quorum()
    {
        var quorum = new ReadQuorum(N1, new Term(1), [new VoterDisk(N1, default)], []);
        var result = new CommandResult(new(1), CommandStatus.Done, new byte[2000]);
        StartSession().Tell(new SendQueries(3, Payload()) { AnswerPartBytes = 1 }, Ann.Ref);
        Server.ExpectMsg<ValidatedQueries>();

        Server.Reply(new QueriesAnswered(3, [result, result], Quorum: quorum));

        Assert.All(Ann.ReceiveN(2).Cast<BatchResults>(), part => Assert.Same(quorum, part.Quorum));
    }
}
