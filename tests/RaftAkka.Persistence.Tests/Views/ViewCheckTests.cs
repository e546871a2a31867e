using Akka.Actor;
using Akka.Persistence.Query;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Headers;
using RaftAkka.TestKit;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>The test kit finds the differences that are a handler's duty.</summary>
[Needs(Need.RealTime)]
public sealed class ViewCheckTests(PantryViews pantry) : IClassFixture<PantryViews>
{
    [Fact]
    public async Task A_difference_shows_the_rows_and_their_divisions()
    {
        var name = await pantry.StartAsync(typeof(Pantry.Plain));

        var error =
            await Assert.ThrowsAsync<ViewCheckException>(() => pantry.CheckAsync(name, "add a", "weigh a"));

        Assert.Equal(
            $"""
            The view '{name}' gets different rows from the first 2 events.
            Only when it is built one event at a time:
              Jars: Id = 'a', Code = 'a', Count = 1, ParentId = NULL, Filled = '0001-01-01 00:00:00'
            Only when it is built in batches of 2 events:
              Jars: Id = 'a', Code = 'a', Count = 2, ParentId = NULL, Filled = '0001-01-01 00:00:00'
            Let the handler depend only on the events and the rows, and not on where a batch ends.
            """,
            error.Message);
    }

    [Theory]
    [InlineData("one event at a time:\n  Jars: Id = 'a'", "add a", "discard a", "add a")]
    [InlineData("one event at a time:\n  Audit: Id = 'a'", "audit all", "add a", "count a", "count a")]
    [InlineData("the first 3 events", "add a", "discard a", "add a", "delete a")]
    [InlineData("at offset 2: SqliteException", "add a", "wipe a", "code a x")]
    [InlineData("got 1 of the events", "add a"), InlineData("got 0 of the events")]
    public async Task The_check_fails_and_says_why(string reason, params string[] events)
    {
        var name = await pantry.StartAsync(typeof(Pantry.Plain));

        var error = await Assert.ThrowsAsync<ViewCheckException>(() => pantry.CheckAsync(name, events));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_difference_after_many_events_is_found_at_the_end()
    {
        var name = await pantry.StartAsync(typeof(Pantry.Plain));
        string[] events = [.. Enumerable.Repeat("count nothing", 100), "add a", "weigh a"];

        var error = await Assert.ThrowsAsync<ViewCheckException>(() => pantry.CheckAsync(name, events));

        Assert.Contains("the first 102 events", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Three_events_come_in_each_division_and_last_all_at_once()
    {
        await pantry.CheckAsync(await pantry.StartAsync(typeof(Pantry.Plain)), "add a", "add b", "add c");

        Assert.Equal([1, 1, 1, 2, 1, 1, 2, 3], pantry.Seen);
    }

    [Fact]
    public async Task The_events_pass_the_adapters_and_the_options_and_no_journal_stores_them()
    {
        var name = await pantry.StartAsync(
            typeof(SumBook), handler: typeof(Witness), options: LedgerCopy.Options with { Tag = "money" });

        await pantry.Kit.CheckViewAsync(
            name, [(name, new Booked(5)), ("other", new Booked(6)), (name, "no tag"), (name, new Booked(7))]);

        Assert.Equal(["5 is event 1 at offset 1", "7 is event 3 at offset 4"], pantry.Seen.Distinct());
        Assert.Empty(await pantry.Application.RecoverAsync(name));
    }

    [Fact]
    public async Task Each_event_has_the_headers_that_the_test_gives_it()
    {
        var name = await pantry.StartAsync(typeof(SumBook), handler: typeof(Witness));

        await pantry.Kit.CheckViewAsync(
            name,
            [(name, new Booked(5), new EventHeaders { ["by"] = " by ann" }), (name, new Booked(7), null)]);

        Assert.Equal(["5 is event 1 at offset 1 by ann", "7 is event 2 at offset 2"], pantry.Seen.Distinct());
        await Assert.ThrowsAsync<ViewCheckException>(() => pantry.Kit.CheckViewAsync(name, []));
    }

    [Fact]
    public async Task A_wrong_name_a_missing_event_and_events_of_other_types_are_refused()
    {
        var name = await pantry.StartAsync(
            typeof(Pantry.Plain), options: LedgerCopy.Options with { EventTypes = [typeof(Booked)] });

        await Assert.ThrowsAsync<KeyNotFoundException>(() => pantry.CheckAsync("typo", "add a", "add b"));
        await Assert.ThrowsAsync<ArgumentException>(() => pantry.CheckAsync(name, "add a", null!));
        await Assert.ThrowsAsync<ViewCheckException>(() => pantry.CheckAsync(name, "add a", "add b"));
    }

    internal sealed class Witness(ActorSystem system) : IViewHandler<SumBook>
    {
        public Task HandleAsync(EventEnvelope envelope, SumBook rows, CancellationToken cancellationToken)
        {
            var (amount, offset) = (((Booked)envelope.Event).Amount, ((Sequence)envelope.Offset).Value);
            Bookkeeping.Of(system).Seen.Add(
                $"{amount} is event {envelope.SequenceNr} at offset {offset}{envelope.GetHeaders()["by"]}");
            return Task.CompletedTask;
        }
    }
}
