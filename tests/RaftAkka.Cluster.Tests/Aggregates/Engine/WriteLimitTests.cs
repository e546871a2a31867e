using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Deciding;
using RaftAkka.Cluster.Aggregates.Requests;
using RaftAkka.Cluster.Aggregates.Storing;
using RaftAkka.Cluster.Aggregates.Values;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence.Decisions;
using RaftAkka.Persistence.Formats;
using static RaftAkka.Cluster.Aggregates.AggregateFailure;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A decision that passes its own limits but fits no write would be decided without end.</summary>
public sealed class WriteLimitTests : CartTest
{
    private static readonly CommittedState Before = new(new Contents([]), 1, Highest: 1, KnownOffset: 0);

    private WaitingRequest Command =>
        new(new(1, InputKind.Command, "ann", new("k"), [], default, default), TypedBytes.Null, Services);

    [Theory]
    [InlineData(JournalLimits.WriteBytesMax, 0, 0)]
    [InlineData(1, JournalLimits.ReminderEditsMax, 0)]
    [InlineData(1, 0, JournalLimits.WriteEventsMax)]
    public void A_write_is_full_exactly_at_each_of_the_journals_limits(int bytes, int changes, int events)
    {
        var batch = new DecisionBatch(Before);

        Assert.True(TryAdd(batch, bytes, changes, events));
        Assert.False(TryAdd(batch, bytes: 1, changes: 1, events: 1));
    }

    [Fact]
    public void No_decision_overtakes_one_that_a_write_has_no_room_for()
    {
        int[] counts = [JournalLimits.ReminderEditsMax - 1, 2, 1];

        End(Task.WhenAll(counts.Select(count => Send(new Spill(Messages: count)))));

        Assert.Equal([1, 2], Link.Writes);
    }

    [Fact]
    public void A_decision_can_fill_a_write_to_its_last_byte()
    {
        const int Probe = 20_000;
        End(Send(new Spill(Events: 1, ItemLength: Probe), "a"));
        var most = JournalLimits.WriteBytesMax + Probe - ((StoreDecisions)Link.Requests[^1]).Decisions.Length;

        Fails(Send(new Spill(Events: 1, ItemLength: most + 1), "b"), Faulted, "2 MiB");
        Assert.Null(End(Send(new Spill(Events: 1, ItemLength: most), "c")));
    }

    [Fact]
    public void A_decision_can_have_as_many_events_as_a_write()
    {
        const int Most = JournalLimits.WriteEventsMax;

        Assert.Equal(1 + Most, Encode(Most).After.Highest);
        Assert.Matches("has 65537 events", Assert.Throws<ArgumentException>(() => Encode(Most + 1)).Message);

        Proposal Encode(int events) => new DecisionEncoder("ann", new Cart(), default, Services).Encode(
            Command, [new StoreStep([.. Enumerable.Repeat(new Beep(Reading.Works), events)])], Before,
            trace: default);
    }

    private bool TryAdd(DecisionBatch batch, int bytes, int changes, int events)
    {
        var after = batch.State with { Highest = batch.State.Highest + events };
        return batch.TryAdd(Command, new Proposal(new Answered(TypedBytes.Null), after)
        {
            Bytes = new byte[bytes],
            Changes = new ReminderChange[changes],
        });
    }
}
