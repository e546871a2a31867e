using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Steps;

namespace RaftAkka.Processes;

/// <summary>
/// The order of steps and the checker of tests/campaigns/year/run.sh, without its processes.
/// </summary>
public sealed class YearJudgingTests
{
    private static readonly DateTime Noon = new(2026, 3, 1, 12, 0, 0, DateTimeKind.Utc);
    private static readonly SeenOrder Paid = new(SeenStatus.Paid, Amount: 30, "ann");
    private static readonly SeenOrder Open = new(SeenStatus.Open, Amount: 50, "ann");
    private static readonly SeenReminder Deadline =
        new("orders/o2", Noon.AddSeconds(10) + OrderBook.PayWithin);

    private readonly OrderBook _book = new();
    private readonly BookedOrder _paid;
    private readonly BookedOrder _open;

    // Ann orders at noon, pays 5 s later, and orders again after another 5 s.
    public YearJudgingTests()
    {
        _paid = _book.Add(amount: 30, "ann", Noon);
        _paid.Placing.Acknowledge(Noon);
        _paid.Payment = new BookedRequest(Noon.AddSeconds(5));
        _paid.Payment.Acknowledge(Noon.AddSeconds(5));
        _open = _book.Add(amount: 50, "ann", Noon.AddSeconds(10));
        _open.Placing.Acknowledge(Noon.AddSeconds(10));
    }

    [Fact]
    [Needs(Need.RealTime | Need.Processes)]
    public void Each_seed_has_its_own_order_of_all_steps_and_their_names_repeat_it()
    {
        var years = Enumerable.Range(1, 100).Select(YearPlan.Draw).ToList();

        Assert.Equal(100, years.Select(year => string.Join(' ', NamesOf(year))).Distinct().Count());
        Assert.Equal(YearPlan.Draw(1).Steps, years[0].Steps);
        Assert.All(years, year =>
        {
            Assert.Equal(YearPlan.All.Select(step => step.Name).Order(), NamesOf(year).Order());
            Assert.Equal(year.Steps, YearPlan.Of(NamesOf(year))?.Steps);
        });
    }

    [Theory]
    [InlineData("kill-one", 6)]
    [InlineData("kill-one change-view change-state", 3)]
    [InlineData("upgrade change-view", null)]
    [InlineData("erase-customer upgrade", null)]
    [InlineData("holiday", null)]
    [Needs(Need.RealTime | Need.Processes)]
    public void Chosen_steps_begin_with_the_release_that_they_need(string names, int? release) =>
        Assert.Equal(release, YearPlan.Of(names.Split(' '))?.FirstRelease);

    [Theory]
    [InlineData("Degraded", "", true)]
    [InlineData("Degraded", " The cluster is not at full strength. It can take 0 more failures.", true)]
    [InlineData("Degraded", " The view 'orders' is at offset 1 of 9, with a lag of 61 s.", false)]
    [InlineData("Unhealthy", "", false)]
    public void An_expected_problem_hides_no_other_of_its_check(string status, string more, bool isExplained)
    {
        const string Full = "This node is a member of the Akka cluster. The Raft server in shop/journal: Its "
            + "disk is nearly full: 3 MiB were free. It takes no new data. Delete data, or give it space.";

        var problem = new HealthProblem("raft-cluster", status, Full + more);

        Assert.True(problem.Names(ProblemTexts.DiskIsFull));
        Assert.Equal(isExplained, problem.IsExplainedBy([ProblemTexts.DiskIsFull]));
        Assert.False(problem.IsExplainedBy([ProblemTexts.NoBackupYet]));
    }

    [Fact]
    public void A_shop_that_shows_the_acknowledged_requests_has_no_fault() =>
        Assert.Empty(Faults(Shop(Paid, Open)));

    [Fact]
    public void A_lost_order_is_a_fault_although_all_parts_agree() =>
        AssertFault("o2 shows nothing", Shop(Paid, null));

    [Fact]
    public void A_lost_payment_is_a_fault() =>
        AssertFault("but its payment is Present", Shop(Paid with { Status = SeenStatus.Open }, Open));

    [Fact]
    public void An_order_must_not_expire_early() =>
        AssertFault("before its deadline", Shop(Paid, Open with { Status = SeenStatus.Expired }));

    [Fact]
    public void Exactly_the_open_orders_have_a_reminder_and_it_has_their_deadline()
    {
        var shop = Shop(Paid, Open);

        AssertFault("has no reminder", shop with { Reminders = [] });
        AssertFault(
            "no open order", shop with { Reminders = [Deadline, Deadline with { Recipient = "orders/o1" }] });
        AssertFault(
            "the order's placing", shop with { Reminders = [Deadline with { Due = Noon.AddHours(1) }] });
        AssertFault("still pending", shop with { Began = Noon.AddHours(1), Ended = Noon.AddHours(1) });
    }

    [Fact]
    public void A_request_to_the_release_with_headers_must_leave_them_in_its_events_and_its_message()
    {
        _book.HeadersSince = Noon.AddSeconds(1);
        var shop = Shop(Paid, Open);

        Assert.Empty(Faults(shop with { Sales = shop.Sales with { Signed = 1, Passed = 1 } }));
        AssertFault("The projection", shop with { Sales = shop.Sales with { Signed = 1 } });
        AssertFault("The projection", shop with { Sales = shop.Sales with { Passed = 1 } });
    }

    [Fact]
    public void A_payment_that_counts_twice_is_a_fault()
    {
        var shop = Shop(Paid, Open);

        AssertFault("The projection", shop with { Sales = new(Placed: 2, Paid: 60) });
        AssertFault("The customer", shop with
        {
            Customers = new Dictionary<string, SeenCustomer> { ["ann"] = new(PaidOrders: 2, Spent: 60) },
        });
    }

    [Fact]
    public void A_new_member_of_a_state_that_misses_old_events_is_a_fault() =>
        AssertFault("The customer", Shop(Paid, Open) with
        {
            Customers = new Dictionary<string, SeenCustomer> { ["ann"] = new(1, Spent: 30, Points: 0) },
        });

    [Fact]
    public void A_view_has_exactly_the_rows_of_the_aggregates()
    {
        AssertFault("lacks the order o2", Shop(Paid, Open) with { Views = Shop(Paid, null).Views });
        AssertFault("but the aggregate shows", Shop(Paid, Open) with { Views = Shop(Paid, Paid).Views });
    }

    [Fact]
    public void An_erased_order_must_be_gone_but_stays_in_the_projection()
    {
        _open.IsErased = true;

        AssertFault("was erased", Shop(Paid, Open));
        Assert.Empty(Faults(Shop(Paid, null) with { Sales = new(Placed: 2, Paid: 30) }));
    }

    [Fact]
    public void A_restore_to_a_time_must_drop_the_later_requests()
    {
        _book.Rewind(keptUntil: Noon.AddSeconds(6), lostFrom: Noon.AddSeconds(8));

        Assert.Empty(Faults(Shop(Paid, null)));
        AssertFault("its placing is Absent", Shop(Paid, Open));
    }

    [Fact]
    public void A_request_at_the_edge_of_a_restore_may_be_lost_but_not_after_a_check_has_seen_it()
    {
        _book.Rewind(keptUntil: Noon.AddSeconds(6), lostFrom: Noon.AddSeconds(11));
        Assert.Empty(Faults(Shop(Paid, null)));
        Assert.Empty(Faults(Shop(Paid, Open)));

        _book.Settle(Shop(Paid, Open));

        AssertFault("o2 shows nothing", Shop(Paid, null));
    }

    private static string[] NamesOf(YearPlan plan) => [.. plan.Steps.Select(step => step.Name)];

    // A shop whose parts all agree with these aggregates.
    private static ShopState Shop(SeenOrder first, SeenOrder? second)
    {
        Dictionary<string, SeenOrder> orders = new() { ["o1"] = first };
        if (second is not null) orders["o2"] = second;
        var paid = orders.Values.Where(order => order.Status == SeenStatus.Paid).ToList();
        var spent = paid.Sum(order => order.Amount);
        var rows = orders.Select(
            one => new SeenRow(one.Key, one.Value.Status, one.Value.Amount, one.Value.Customer, null));
        return new ShopState
        {
            Began = Noon.AddSeconds(11),
            Reminders = second == Open ? [Deadline] : [],
            Orders = orders,
            Customers = new Dictionary<string, SeenCustomer> { ["ann"] = new(paid.Count, spent) },
            Sales = new(orders.Count, spent),
            Views = new Dictionary<string, SeenRow[]> { ["shop1"] = [.. rows] },
            Ended = Noon.AddSeconds(12),
        };
    }

    private string[] Faults(ShopState seen) => new ShopChecker(_book, seen).Faults();

    private void AssertFault(string part, ShopState seen) =>
        Assert.Contains(Faults(seen), fault => fault.Contains(part, StringComparison.Ordinal));
}
