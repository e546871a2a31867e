using Akka.Actor;
using Akka.TestKit.Xunit2;
using RaftAkka.Actors;
using RaftAkka.Client;
using Theater;
using Xunit;

namespace Manual;

[Needs(Need.RealTime)]
public sealed class ClerkTests : TestKit
{
    [Fact]
    public void A_guest_is_not_told_to_try_again_if_the_outcome_is_unknown()
    {
        var seats = CreateTestProbe();
        var clerk = Sys.ActorOf(Props.Create(() => new Clerk(seats)));

        clerk.Tell(new Reserve(4, "ann"));
        var request = seats.ExpectMsg<RaftRequest>(request => request.Message is Reserve(4, "ann"));
        var unknown = new Status.Failure(new OutcomeUnknownException("the leader died"));
        seats.Reply(new RaftReply(unknown, request.Correlation));

        ExpectMsg("ask later");
    }

    [Fact]
    public async Task A_probe_also_answers_tasks()
    {
        var seats = CreateTestProbe();
        var call = seats.AsStateMachineClient<SeatCommand, Outcome>().ExecuteAsync(new Reserve(4, "ann"));

        seats.ExpectMsg(new Reserve(4, "ann"));
        seats.Reply(new Outcome(Reserved: true));

        Assert.True((await call).Reserved);
    }
}
