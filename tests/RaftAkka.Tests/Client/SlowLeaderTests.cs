using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Hosts;
using RaftAkka.Wire;

namespace RaftAkka.Tests.Client;

/// <summary>A client stays with a leader that works on its request, and sends nothing twice.</summary>
public sealed class SlowLeaderTests : ClientTest
{
    [Fact]
    public void A_command_is_not_sent_again_while_the_leader_works_on_it()
    {
        var (call, sent) = CallsSlowLeader();

        for (var question = 0; question < 20; question++) AnswersQuestion(inProgress: [sent.Number]);

        AllHearNothing();
        N1.AnswersDone(sent);
        AssertResult("a!", call);
    }

    [Fact]
    public void A_command_that_the_leader_does_not_have_times_out_as_soon_as_ever()
    {
        CallsSlowLeader();

        for (var question = 0; question < 3; question++) AnswersQuestion(inProgress: []);
        Pass(Milliseconds(220));

        N2.ExpectConnect();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void A_client_that_returns_to_its_leader_sends_only_what_that_lacks(bool hasIt)
    {
        var (call, sent) = CallsSlowLeader();
        Every(Milliseconds(100), 20, () => { });
        N1.Heard();

        N1.Says(new ClientConnected(N1.Id, View(1, N1), 100_000, 64)
        {
            InProgress = hasIt ? [sent.Number] : [],
        });

        Assert.Equal(hasIt ? 0 : 1, N1.Heard().OfType<SendCommands>().Count());
        N1.AnswersDone(sent);
        AssertResult("a!", call);
    }

    [Theory]
    [InlineData("n1 cannot write: no space", "Last error: n1 cannot write: no space.")]
    [InlineData("", "Last error: none.")]
    public void A_command_that_its_leader_cannot_finish_ends_with_what_is_known(string obstacle, string error)
    {
        var (call, sent) = CallsSlowLeader();
        var reply = new KeepAliveReply(View(1, N1)) { InProgress = [sent.Number], Obstacle = obstacle };

        Every(Milliseconds(500), 30, () => N1.Says(reply));

        Assert.Contains(error, call.Outcome.Exception!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Questions_do_not_pile_up_on_a_busy_link()
    {
        CallsSlowLeader();

        IsBusyFor(seconds: 3, N1.Session.Ref.Path.Address);

        Assert.IsType<KeepAlive>(Assert.Single(N1.Heard()));
    }

    [Fact]
    public void Nothing_is_sent_again_while_the_link_to_the_leader_is_busy()
    {
        StartClientWithSession();
        Call("a", seconds: 60);
        N1.ExpectCommands();

        IsBusyFor(seconds: 20, N1.Session.Ref.Path.Address);
        Assert.All(N1.Heard(), message => Assert.IsType<KeepAlive>(message));
        AllHearNothing();

        Pass(LinkProgress.StallMax);
        N2.ExpectConnect();
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Only_a_client_for_others_lets_calls_outlast_their_timeout_on_a_busy_link(bool waits)
    {
        Settings = Settings with { WaitsForBusyLinks = waits };
        StartClientWithSession();
        var call = Call("a");

        IsBusyFor(seconds: 20, N1.Session.Ref.Path.Address, new Address("akka.tcp", "raftakka", "h2", 2));
        Assert.Equal(!waits, call.Outcome.IsCompleted);

        Pass(LinkProgress.StallMax);
        Assert.True(call.Outcome.IsFaulted);
    }

    private void IsBusyFor(int seconds, params Address[] peers) => Every(Seconds(0.5), 2 * seconds, () =>
    {
        foreach (var peer in peers) new LinkProgress(RaftHost.Of(Sys).BusyLinks, peer).OnReceipt();
    });

    private (ClientCall Call, Sent Sent) CallsSlowLeader()
    {
        StartClient();
        N1.ExpectConnect();
        N1.Says(new ClientConnected(N1.Id, View(1, N1), 100_000, 64) { ReportsProgress = true });
        var call = Call("a");
        N1.Registers(session: 10);
        return (call, N1.ExpectCommands());
    }

    private void AnswersQuestion(long[] inProgress)
    {
        Pass(Milliseconds(280));
        Assert.IsType<KeepAlive>(Assert.Single(N1.Heard()));
        N1.Says(new KeepAliveReply(View(term: 1, leader: N1)) { InProgress = inProgress });
    }
}
