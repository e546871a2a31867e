using RaftAkka.Cluster.Aggregates;
using Xunit;

namespace Notes;

public sealed class NoteTests
{
    [Fact]
    public async Task Of_two_edits_of_one_version_the_second_is_refused()
    {
        var note = new AggregateTest<NoteState>(() => new Note())
        {
            Version = 7,
            Headers = new() { ["user"] = "u-17" },
        };

        Assert.Equal(8, await note.ExecuteAsync(new Edit("Hello", IfVersion: 7)));
        await Assert.ThrowsAsync<AggregateCallException>(
            () => note.ExecuteAsync(new Edit("Hi", IfVersion: 7)));
    }

    [Fact]
    public async Task An_expiry_names_its_holder_and_the_next_offer_names_the_next_user()
    {
        var seat = new AggregateTest<SeatState>(() => new Seat()).Given(new Queued("bob"));
        seat.Headers = new() { ["user"] = "ann", ["tenant"] = "t-1" };

        await seat.DeliverAsync(new HoldDue());
        Assert.Equal("ann", seat.StoredHeaders["user"]);

        await seat.DeliverAsync(new OfferToNext());
        await seat.FireReminderAsync("hold");
        Assert.Equal(new() { ["user"] = "bob", ["tenant"] = "t-1" }, seat.StoredHeaders);
    }
}
