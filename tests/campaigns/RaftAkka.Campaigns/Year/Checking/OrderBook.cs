namespace RaftAkka.Campaigns.Year.Checking;

internal enum RequestEffect
{
    /// <summary>It was acknowledged, or a check has found its effect.</summary>
    Present,

    /// <summary>It was refused, a restore has undone it, or a check has found no effect.</summary>
    Absent,

    /// <summary>It got no answer, or lies at the edge of a restore. The next check decides.</summary>
    Unknown,
}

internal sealed class BookedRequest(DateTime sent)
{
    public DateTime Sent => sent;

    /// <summary>When it was acknowledged; null if it was not.</summary>
    public DateTime? Acknowledged { get; private set; }

    public RequestEffect Effect { get; set; } = RequestEffect.Unknown;

    public void Acknowledge(DateTime now) => (Acknowledged, Effect) = (now, RequestEffect.Present);

    public bool Allows(bool hasEffect) =>
        Effect != (hasEffect ? RequestEffect.Absent : RequestEffect.Present);

    public override string ToString() =>
        $"{Effect} (sent {sent:HH:mm:ss.fff}, acknowledged {Acknowledged?.ToString("HH:mm:ss.fff", null)})";
}

internal sealed record BookedOrder(string Id, int Amount, string Customer, BookedRequest Placing)
{
    public BookedRequest? Payment { get; set; }

    public bool IsErased { get; set; }

    public int Number => int.Parse(Id.AsSpan(1), provider: null);

    /// <summary>How wrong a server's clock was while the order could be open.</summary>
    public TimeSpan ClockError { get; set; }
}

/// <summary>The plain record of all requests that write, and of their answers.</summary>
internal sealed class OrderBook
{
    /// <summary>The application's setting of that name.</summary>
    public static readonly TimeSpan PayWithin = TimeSpan.FromSeconds(30);

    private readonly List<BookedOrder> _orders = [];
    private readonly HashSet<string> _erasedCustomers = [];

    public BookedOrder[] Orders
    {
        get
        {
            lock (_orders) return [.. _orders];
        }
    }

    /// <summary>Whether a step has deployed the release that adds them, so that they must show.</summary>
    public bool CustomersHavePoints { get; set; }

    /// <summary>Requests that were sent after this moment have headers; null before that release.</summary>
    public DateTime? HeadersSince { get; set; }

    public string[] Customers => [.. Orders.Select(order => order.Customer).Distinct()];

    public BookedOrder Add(int amount, string customer, DateTime now)
    {
        lock (_orders)
        {
            _orders.Add(new($"o{_orders.Count + 1}", amount, customer, new BookedRequest(now)));
            return _orders[^1];
        }
    }

    public bool IsErased(string customer) => _erasedCustomers.Contains(customer);

    public void Erase(string customer)
    {
        _erasedCustomers.Add(customer);
        foreach (var order in Orders.Where(order => order.Customer == customer)) order.IsErased = true;
    }

    /// <summary>Notes a restore. A request between the two times may have survived it.</summary>
    public void Rewind(DateTime keptUntil, DateTime lostFrom)
    {
        var requests = Orders.SelectMany(order => new[] { order.Placing, order.Payment })
            .OfType<BookedRequest>();
        foreach (var request in requests.Where(request => request.Effect != RequestEffect.Absent))
        {
            if (request.Sent > lostFrom) request.Effect = RequestEffect.Absent;
            else if (request.Acknowledged > keptUntil) request.Effect = RequestEffect.Unknown;
        }
    }

    /// <summary>From now on, a request whose effect was unknown must keep the one that it shows.</summary>
    public void Settle(ShopState seen)
    {
        foreach (var order in Orders.Where(order => !order.IsErased))
        {
            var status = seen.Orders.GetValueOrDefault(order.Id)?.Status;
            Settle(order.Placing, status is not null);
            Settle(order.Payment, status == SeenStatus.Paid);
        }
    }

    private static void Settle(BookedRequest? request, bool hasEffect)
    {
        if (request?.Effect == RequestEffect.Unknown)
            request.Effect = hasEffect ? RequestEffect.Present : RequestEffect.Absent;
    }
}
