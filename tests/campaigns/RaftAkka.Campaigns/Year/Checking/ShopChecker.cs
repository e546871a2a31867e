namespace RaftAkka.Campaigns.Year.Checking;

/// <summary>Compares states, reminders, the projection and the views with the record of requests.</summary>
internal sealed class ShopChecker(OrderBook book, ShopState seen)
{
    /// <summary>How long a reminder may still be pending after its time.</summary>
    public static readonly TimeSpan LatenessMax = TimeSpan.FromSeconds(5);

    // The journal rounds its times.
    private static readonly TimeSpan Precision = TimeSpan.FromMilliseconds(50);

    private readonly BookedOrder[] _orders = book.Orders;

    /// <summary>Each difference, in a sentence.</summary>
    public string[] Faults() =>
    [
        .. _orders.Select(FaultOfOrder).OfType<string>(),
        .. FaultsOfReminders(),
        .. FaultsOfCustomers(),
        .. FaultsOfSales(),
        .. seen.Views.SelectMany(view => FaultsOfView(view.Key, view.Value)),
    ];

    private static DateTime EarliestDeadline(BookedOrder order) =>
        order.Placing.Sent + OrderBook.PayWithin - order.ClockError - Precision;

    private DateTime LatestDeadline(BookedOrder order) =>
        (order.Placing.Acknowledged ?? seen.Began) + OrderBook.PayWithin + order.ClockError + Precision;

    private SeenStatus? StatusOf(BookedOrder order) => seen.Orders.GetValueOrDefault(order.Id)?.Status;

    private bool MayHaveExpired(BookedOrder order) => EarliestDeadline(order) <= seen.Ended;

    // An erased order shows nothing, but still counts in the totals of its customer and of the projection.
    private bool WasPlaced(BookedOrder order) =>
        order.IsErased ? order.Placing.Effect == RequestEffect.Present : StatusOf(order) is not null;

    private bool WasPaid(BookedOrder order) =>
        order.IsErased ? order.Payment?.Effect == RequestEffect.Present : StatusOf(order) == SeenStatus.Paid;

    private string? FaultOfOrder(BookedOrder order)
    {
        var aggregate = seen.Orders.GetValueOrDefault(order.Id);
        var shown = $"The aggregate {order.Id} shows {aggregate?.ToString() ?? "nothing"}";
        if (order.IsErased) return aggregate is null ? null : $"{shown}, but it was erased.";
        if (!order.Placing.Allows(aggregate is not null))
            return $"{shown}, but its placing is {order.Placing}.";
        if (aggregate is null) return null;

        if (aggregate.Amount != order.Amount || aggregate.Customer != order.Customer)
            return $"{shown}, but it was placed with {order.Amount} for '{order.Customer}'.";

        var isPaid = aggregate.Status == SeenStatus.Paid;
        if (!(order.Payment?.Allows(isPaid) ?? !isPaid))
            return $"{shown}, but its payment is {order.Payment?.ToString() ?? "not sent"}.";

        return aggregate.Status == SeenStatus.Expired && !MayHaveExpired(order)
            ? $"{shown} before its deadline. Its placing is {order.Placing}."
            : null;
    }

    private IEnumerable<string> FaultsOfReminders()
    {
        var byRecipient = _orders.ToDictionary(order => $"orders/{order.Id}");
        foreach (var reminder in seen.Reminders)
        {
            var shown = $"The reminder of {reminder.Recipient} is due at {reminder.Due:HH:mm:ss.fff}";
            var order = byRecipient.GetValueOrDefault(reminder.Recipient);
            var isAwaited = order is not null && StatusOf(order) switch
            {
                SeenStatus.Open => true,
                SeenStatus.Expired => reminder.Due <= seen.Ended,
                _ => false,
            };
            if (!isAwaited)
                yield return $"{shown}, but no open order waits for it.";
            else if (reminder.Due < EarliestDeadline(order!) || reminder.Due > LatestDeadline(order!))
                yield return $"{shown}, but the order's placing is {order!.Placing}.";
            else if (reminder.Due < seen.Began - LatenessMax)
                yield return $"{shown}, and was still pending at {seen.Began:HH:mm:ss.fff}.";
        }

        var reminded = seen.Reminders.Select(reminder => reminder.Recipient).ToHashSet();
        foreach (var (recipient, order) in byRecipient)
        {
            if (StatusOf(order) == SeenStatus.Open && !reminded.Contains(recipient))
                yield return $"The order {order.Id} is open, but has no reminder.";
        }
    }

    private IEnumerable<string> FaultsOfCustomers()
    {
        foreach (var name in book.Customers)
        {
            var paid = _orders.Where(order => order.Customer == name && WasPaid(order)).ToList();
            if (book.IsErased(name)) paid.Clear();

            var hasPoints = book.CustomersHavePoints || seen.Customers[name].Points is not null;
            long? points = hasPoints ? paid.Sum(order => order.Amount / 10) : null;
            var expected = new SeenCustomer(paid.Count, paid.Sum(order => order.Amount), points);
            if (seen.Customers[name] != expected)
                yield return $"The customer {name} shows {seen.Customers[name]}, and not {expected}.";
        }
    }

    private IEnumerable<string> FaultsOfSales()
    {
        var (placed, paid) = (_orders.Where(WasPlaced).ToList(), _orders.Where(WasPaid).ToList());
        var expected = new SeenSales(
            placed.Count, paid.Sum(order => order.Amount),
            Signed: placed.Count(order => order.Placing.Sent > book.HeadersSince),
            Passed: paid.Where(order => order.Payment?.Sent > book.HeadersSince)
                .Sum(order => order.Number));
        if (seen.Sales != expected) yield return $"The projection has {seen.Sales}, and not {expected}.";
    }

    private IEnumerable<string> FaultsOfView(string instance, SeenRow[] rows)
    {
        var byId = _orders.ToDictionary(order => order.Id);
        foreach (var row in rows)
        {
            var aggregate = seen.Orders.GetValueOrDefault(row.Id);
            var shown = new SeenOrder(row.Status, row.Amount, row.Customer);
            var hasExpiredSince = aggregate?.Status == SeenStatus.Open && MayHaveExpired(byId[row.Id])
                && shown == aggregate with { Status = SeenStatus.Expired };
            if (shown != aggregate && !hasExpiredSince)
                yield return $"The view of {instance} has {row}, but the aggregate shows {aggregate}.";
            else if (row.Points is { } points && points != row.Amount / 10)
                yield return $"The view of {instance} has wrong points in {row}.";
        }

        foreach (var id in seen.Orders.Keys.Except(rows.Select(row => row.Id)))
            yield return $"The view of {instance} lacks the order {id}.";
    }
}
