using RaftAkka.Actors;
using RaftAkka.TestKit;
using Theater;
using Xunit;

namespace Manual;

[Needs(Need.RealTime)]
public sealed class SeatsTests : Akka.TestKit.Xunit2.TestKit
{
    [Fact]
    public async Task A_seat_stays_taken_when_the_leader_dies()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new Seats());
        var seats = Sys.ActorOf(StateMachineClientActor.Props<SeatCommand, Outcome>(cluster.Client));
        var guest = CreateTestProbe();
        guest.Send(seats, new Reserve(7, "ann"));
        await guest.ExpectMsgAsync(new Outcome(Reserved: true), TimeSpan.FromSeconds(30));
        (await cluster.WaitForLeaderAsync()).Kill();
        guest.Send(seats, new Reserve(7, "bea"));
        await guest.ExpectMsgAsync(new Outcome(Reserved: false), TimeSpan.FromSeconds(30));
    }
}
