namespace RaftAkka.Campaigns.Year.Checking;

internal enum SeenStatus { Open, Paid, Expired }

/// <summary>An order, as its aggregate or its row shows it.</summary>
internal sealed record SeenOrder(SeenStatus Status, int Amount, string? Customer);

/// <summary>A row of the view. It has points from release 4 on.</summary>
internal sealed record SeenRow(string Id, SeenStatus Status, int Amount, string? Customer, int? Points);

/// <summary>A customer's state. It has points from release 5 on.</summary>
internal sealed record SeenCustomer(int PaidOrders, long Spent, long? Points = null);

/// <param name="Placed">The number of orders.</param>
/// <param name="Paid">The sum of their payments.</param>
/// <param name="Signed">The orders whose first event has their id as a header.</param>
/// <param name="Passed">The sum of the orders' numbers in the headers of the customers' events.</param>
internal sealed record SeenSales(decimal Placed, decimal Paid, decimal Signed = 0, decimal Passed = 0);

internal sealed record SeenReminder(string Recipient, DateTime Due);

/// <summary>
/// All that the application shows, read in the order of these members. No client writes meanwhile, but
/// orders expire.
/// </summary>
internal sealed record ShopState
{
    public required DateTime Began { get; init; }

    public required IReadOnlyList<SeenReminder> Reminders { get; init; }

    /// <summary>The aggregates that exist, by their ids.</summary>
    public required IReadOnlyDictionary<string, SeenOrder> Orders { get; init; }

    public required IReadOnlyDictionary<string, SeenCustomer> Customers { get; init; }

    /// <summary>The totals of the projection.</summary>
    public required SeenSales Sales { get; init; }

    /// <summary>The rows of each instance, by its name.</summary>
    public required IReadOnlyDictionary<string, SeenRow[]> Views { get; init; }

    public required DateTime Ended { get; init; }
}
