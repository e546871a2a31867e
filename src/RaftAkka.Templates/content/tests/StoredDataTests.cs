using RaftAkka.TestKit;
using Xunit;

namespace Shop.Tests;

public sealed class StoredDataTests : JournalTest
{
    // Each file in the folder Samples has what a release once stored, and must read as its value here.
    // When you add or change a stored class, add a line with a new name, and run this test. It writes the
    // file, and fails once so that you commit it. Keep the old lines: your journal still has such data.
    [Fact]
    public void This_release_reads_what_earlier_releases_stored()
    {
        var details = new OrderDetails("ann", ["apple", "pear"], "A gift");
        new StoredSamples("Samples")
            .Add("placed", new Placed(30) { Details = details, PayBy = DateTimeOffset.UnixEpoch })
            .Add("paid", new Paid(30))
            .Add("expired", new Expired())
            .Add("order-state", new OrderState(OrderStatus.Paid, 30) { Details = details })
            .Add("order-paid", new OrderPaid("apples", 30))
            .Add("bought", new Bought(30))
            .Add("customer-state", new CustomerState(PaidOrders: 2, Spent: 80))
            .Check(
                Sys, typeof(OrderEvent), typeof(OrderState), typeof(OrderPaid), typeof(CustomerEvent),
                typeof(CustomerState));
    }
}
