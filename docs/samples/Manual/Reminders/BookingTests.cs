using Akka.Actor;
using RaftAkka.Cluster.Entities;
using RaftAkka.TestKit;
using Xunit;

namespace Manual.Bookings;

[Needs(Need.RealTime)]
public sealed class BookingTests() : Akka.TestKit.Xunit2.TestKit(JournalTestKit.Config())
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_hold_expires_although_its_actor_has_stopped()
    {
        var kit = JournalTestKit.Get(Sys);
        var bookings = TestRegion.Start(Sys, "bookings", id => Props.Create<Booking>(id), Booking.Extractor);
        Assert.Equal("held", await bookings.Ask<string>(new Hold("42", TimeSpan.FromMinutes(15)), Timeout));

        TestRegion.Passivate(bookings, "42");
        await kit.RunRemindersAsync(TimeSpan.FromMinutes(15));

        Assert.Equal("expired", await bookings.Ask<string>(new GetStatus("42"), Timeout));
    }
}
