using RaftAkka.Server.Messages;
using RaftAkka.Sessions;

namespace RaftAkka.Tests.Sessions;

/// <summary>A session passes a client's questions for the term to the server.</summary>
public sealed class QuestionTests : SessionTest
{
    private static readonly TermReply Reply = new(1, N1, new Term(5), new DiskId(7));

    [Fact]
    public void Only_a_limited_number_of_questions_waits_for_the_server()
    {
        Settings = Settings with { BatchesInFlightMax = 1 };
        var session = StartSession();
        session.Tell(new AskTerm(1), Ann.Ref);
        session.Tell(new AskTerm(2), Ann.Ref);
        Server.ExpectMsg(new ClientAsksTerm(1));

        Server.Reply(new TermTold(Reply));
        session.Tell(new AskTerm(3), Ann.Ref);

        Ann.ExpectMsg(Reply);
        Server.ExpectMsg(new ClientAsksTerm(3));
    }

    [Fact]
    public void A_client_that_has_left_gets_no_reply()
    {
        var session = StartSession();
        session.Tell(new AskTerm(1), Ann.Ref);
        session.Tell(ClientConnectionLost.Instance, Server.Ref);

        session.Tell(new TermTold(Reply), Server.Ref);

        Assert.False(Ann.HasMessages);
    }
}
