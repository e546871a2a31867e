using Akka.Persistence.Query;
using RaftAkka.TestKit;
using RaftAkka.Views;
using Xunit;

namespace Shop.Tests;

/// <summary>Each instance divides the events into other batches. Add each new kind of event here.</summary>
public sealed class OrderListTests : JournalTest
{
    [Fact]
    public async Task The_rows_do_not_depend_on_where_batches_end()
    {
        RaftViews.Get(Sys).Start<OrderList, OrderListHandler>("orders", "views");

        await JournalTestKit.Get(Sys).CheckViewAsync("orders",
        [
            ("order-apples", new Placed(10) { Details = new("ann", ["apple", "pear"]) }),
            ("order-books", new Placed(20)),
            ("order-books", new Paid(20)),
            ("order-apples", new Expired()),
        ]);
    }

    // Delete this test if the list needs a unique index, a check, a foreign key or an owned type. Its events
    // then come one at a time, which is correct and slower.
    [Fact]
    public async Task A_build_takes_many_events_in_one_call()
    {
        RaftViews.Get(Sys).Start<OrderList, CountingHandler>("orders", "views");
        var events = Enumerable.Range(1, 50).SelectMany<int, (string, object)>(number =>
            [($"order-{number}", new Placed(10)), ($"order-{number}", new Paid(10))]);

        await JournalTestKit.Get(Sys).CheckViewAsync("orders", events);

        // The check's last build offers all events in one batch.
        Assert.Equal(100, CountingHandler.EventsOfLastCall);
    }

    private sealed class CountingHandler : IBatchViewHandler<OrderList>
    {
        public static int EventsOfLastCall { get; private set; }

        public Task HandleBatchAsync(
            IReadOnlyList<EventEnvelope> envelopes, OrderList list, CancellationToken token)
        {
            EventsOfLastCall = envelopes.Count;
            return new OrderListHandler().HandleBatchAsync(envelopes, list, token);
        }
    }
}
