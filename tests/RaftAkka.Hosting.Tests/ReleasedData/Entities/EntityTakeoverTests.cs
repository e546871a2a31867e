using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Compatibility;
using RaftAkka.Persistence.Storage;
using RaftAkka.Testing;
using Upgrade;
using static RaftAkka.Hosting.Tests.ReleasedData.Entities.RecordedWallets;

namespace RaftAkka.Hosting.Tests.ReleasedData.Entities;

/// <summary>
/// The steps of "Replace an entity" in <c>docs/operating/upgrading.md</c>, on the data of that page's entity.
/// </summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EntityTakeoverTests
{
    // A snapshot and later events; deleted events; a rejected first write; a snapshot behind a rejected
    // write; and a plain actor's snapshot that agrees with its events.
    private static readonly string[] Histories = ["ann", "trimmed", "rejected", "ahead", "plain"];

    public static TheoryData<string> Serializers => ["typed", "json"];

    [Theory, MemberData(nameof(Serializers))]
    public async Task An_aggregate_continues_each_history_where_the_entity_left_it(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using (var upgraded = await data.StartAsync(WalletSetup.AddWallets))
        {
            await AssertBalancesAsync(data, upgraded, Histories, added: 0);
            foreach (var id in Histories)
                await upgraded.ClientOf<Wallet>().ExecuteAsync(id, new Deposit(100));
        }

        await using var restarted = await data.StartAsync(WalletSetup.AddWallets);
        await AssertBalancesAsync(data, restarted, Histories, added: 100);
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task An_aggregate_takes_over_the_entities_of_an_imported_export(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        Directory.Delete(Path.Combine(data.Fixture.Root, "n1"), recursive: true);
        await using (var empty = new LoopbackCluster(data.Fixture.Root, () => new JournalMachine()))
        {
            empty.Start("n1");
            await JournalApplication.ImportAsync(empty, data.Fixture.Export);
        }

        await using var application = await data.StartAsync(WalletSetup.AddWallets);

        await AssertBalancesAsync(data, application, Histories.Except(["rejected"]), added: 0);

        // An export cannot tell a rejected first write from a deleted event: see journal-moving.md.
        var wallets = application.ClientOf<Wallet>();
        var failure = await FailureOf(wallets.QueryAsync("rejected", new GetBalance()));
        Assert.Contains("numbers of rejected writes", failure.Message, StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task The_entitys_snapshot_serves_an_aggregate_that_cannot_replay_it(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(ReplaceWalletBy<ForgetfulPurse>);

        Assert.Equal(1274, await application.ClientOf<ForgetfulPurse>().QueryAsync("ann", new GetBalance()));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_record_continues_a_mutable_state_also_if_its_events_are_deleted(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(services => services.AddAggregate<Cart>("cart"));
        var carts = application.ClientOf<Cart>();

        await carts.ExecuteAsync("whole", new AddName("oil"));
        await carts.ExecuteAsync("trimmed", new AddName("salt"));

        Assert.Equal("tea, milk, rice, oil", await carts.QueryAsync("whole", new GetNames()));
        Assert.Equal("tea, milk, rice, salt", await carts.QueryAsync("trimmed", new GetNames()));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task The_retry_of_an_entitys_command_is_not_applied_again(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);
        var wallets = application.ClientOf<Wallet>();

        // The journal has the first key in its checkpoint, and the second in its log.
        var first = await FailureOf(wallets.ExecuteAsync("ann", new Deposit(10), "deposit-1"));
        var last = await FailureOf(wallets.ExecuteAsync("ann", new Deposit(10), "deposit-131"));

        Assert.Equal(AggregateFailure.DoneWithoutAnswer, first.Failure);
        Assert.Equal(AggregateFailure.DoneWithoutAnswer, last.Failure);
        Assert.Equal(1284, await wallets.ExecuteAsync("ann", new Deposit(10), "deposit-132"));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task Pending_messages_arrive_once_and_in_order_before_the_aggregates_own(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);

        await application.ClientOf<Wallet>().ExecuteAsync("ann", new Transfer("ben", 4));
        await AdvanceAsync(application, Due.AddDays(-1));

        await AwaitHandledAsync(application, "ben");
        Assert.Equal([1, 2, 3, 4], await BookingsAsync<Wallet>(application, "ben"));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_reminder_comes_once_at_its_time(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);

        await AdvanceAsync(application, Due.AddDays(-1));
        Assert.Equal(Due, Assert.Single(await PendingAsync(application, "cleo")).Due);

        await AdvanceAsync(application, Due);
        await AwaitHandledAsync(application, "cleo");
        Assert.Equal([50], await BookingsAsync<Wallet>(application, "cleo"));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task The_key_of_the_entitys_reminder_is_its_name_in_the_aggregate(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);

        await application.ClientOf<Wallet>().ExecuteAsync("cleo", new PromiseBonus(60, Due));

        Assert.Equal(new Credit(60), Assert.Single(await PendingAsync(application, "cleo")).Message);
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_recurring_reminder_keeps_its_interval(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);

        await AdvanceAsync(application, Due);
        await AwaitNextAsync(Due.AddDays(30));
        await AdvanceAsync(application, Due.AddDays(30));
        await AwaitNextAsync(Due.AddDays(60));

        Assert.Equal([0, 4, 4], await BookingsAsync<Wallet>(application, "dora"));

        Task AwaitNextAsync(DateTimeOffset next) => Within.Eventually(
            $"it is due at {next:O}", () => PendingAsync(application, "dora"),
            pending => pending is [var one] && one.Due == next);
    }

    [Theory]
    [InlineData("typed", false), InlineData("typed", true)]
    [InlineData("json", false), InlineData("json", true)]
    public async Task What_has_no_handler_is_reported_and_waits_for_a_later_release(
        string serializer, bool isClassDeleted)
    {
        using var data = new RecordedWallets(serializer);
        if (isClassDeleted) data.Deleted = typeof(Statement);
        await using (var upgraded = await data.StartAsync(WalletSetup.AddWallets))
        {
            await AdvanceAsync(upgraded, Due);

            await AwaitDegradedAsync(upgraded, "raft-aggregates", nameof(Statement));
            Assert.Empty(await BookingsAsync<Wallet>(upgraded, "finn"));
        }

        data.Deleted = null;
        await using var later = await data.StartAsync(ReplaceWalletBy<Purse>);
        await AdvanceAsync(later, Due.AddDays(1));

        await AwaitHandledAsync(later, "finn");
        await AwaitHandledAsync(later, "emil");
        Assert.Equal([2026, 9], await BookingsAsync<Purse>(later, "finn"));
        Assert.Equal([0, 2070], await BookingsAsync<Purse>(later, "emil"));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_message_to_a_region_without_a_class_is_reported_and_kept(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(ReplaceWalletBy<Purse>);

        await AdvanceAsync(application, Due.AddDays(-1));

        await AwaitDegradedAsync(application, "raft-reminders", "auditors/gus");
        var kept = RaftReminders.Get(application.System).ListAsync(Recipient.Entity("auditors", "gus"));
        Assert.Equal(new Statement(2026), Assert.Single(await kept.ToListAsync()).Message);
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_snapshot_that_contradicts_its_events_fails_its_id_until_a_choice(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using (var upgraded = await data.StartAsync(WalletSetup.AddWallets))
        {
            var wallets = upgraded.ClientOf<Wallet>();
            var ofQuery = await FailureOf(wallets.QueryAsync("opening", new GetBalance()));
            var ofCommand = await FailureOf(wallets.ExecuteAsync("opening", new Deposit(5)));

            Assert.All([ofQuery, ofCommand], failure =>
            {
                Assert.Equal(AggregateFailure.Faulted, failure.Failure);
                Assert.Matches("KeepSnapshot.*TakeReplay", failure.Message);
            });
            await AwaitDegradedAsync(upgraded, "raft-aggregates", "opening");
        }

        await using var chosen = await data.StartAsync(WalletSetup.AddWalletsWithOpeningBalances);
        Assert.Equal(1006, await chosen.ClientOf<Wallet>().ExecuteAsync("opening", new Deposit(5)));
    }

    [Theory]
    [InlineData("typed", SnapshotChoice.KeepSnapshot, 1001, 1011)]
    [InlineData("json", SnapshotChoice.KeepSnapshot, 1001, 1011)]
    [InlineData("typed", SnapshotChoice.TakeReplay, 1, 12)]
    [InlineData("json", SnapshotChoice.TakeReplay, 1, 12)]
    public async Task The_choice_outlasts_the_option_and_a_change_of_Apply(
        string serializer, SnapshotChoice choice, int chosen, int doubled)
    {
        using var data = new RecordedWallets(serializer);
        await using (var upgraded = await data.StartAsync(services =>
            services.AddAggregate<Wallet>("wallet", options => options.OnSnapshotConflict = _ => choice)))
        {
            var wallets = upgraded.ClientOf<Wallet>();
            Assert.Equal(chosen + 5, await wallets.ExecuteAsync("opening", new Deposit(5)));
        }

        await using var later = await data.StartAsync(ReplaceWalletBy<DoublingPurse>);

        Assert.Equal(doubled, await later.ClientOf<DoublingPurse>().QueryAsync("opening", new GetBalance()));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task Each_id_belongs_to_the_class_with_the_longest_prefix(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(services => services
            .AddAggregate<Order>("order").AddAggregate<OrderLine>("order-line")
            .AddAggregate<Purse>("purse", options => options.IdPrefix = ""));

        var refusal = await FailureOf(application.ClientOf<Order>().QueryAsync("line-7", new GetBalance()));

        Assert.Equal(AggregateFailure.Invalid, refusal.Failure);
        Assert.Equal(70, await application.ClientOf<Order>().QueryAsync("7", new GetBalance()));
        Assert.Equal(3, await application.ClientOf<OrderLine>().QueryAsync("7", new GetBalance()));
        Assert.Equal(21, await application.ClientOf<Purse>().QueryAsync("till", new GetBalance()));
    }

    [Theory, MemberData(nameof(Serializers))]
    public async Task A_plain_persistent_actor_reads_the_ids_that_no_aggregate_has(string serializer)
    {
        using var data = new RecordedWallets(serializer);
        await using var application = await data.StartAsync(WalletSetup.AddWallets);
        var id = new string('x', 300);

        var refusal = await FailureOf(application.ClientOf<Wallet>().QueryAsync(id, new GetBalance()));

        Assert.Equal(AggregateFailure.Invalid, refusal.Failure);
        Assert.Equal(
            ["snapshot 1 = Balance { Value = 30 }", "event 2 = Booked { Amount = 2 }", "highest 2"],
            await RecoverAsync($"wallet-{id}"));
        Assert.Equal(
            ["snapshot 1 = Balance { Value = 20 }", "event 2 = Booked { Amount = 1 }", "highest 2"],
            await RecoverAsync("till"));

        Task<List<string>> RecoverAsync(string persistenceId) =>
            application.System.ActorOf(Props.Create<Account>(persistenceId))
                .Ask<List<string>>(new Account.Show(), Patience.Limit);
    }

    private static void ReplaceWalletBy<TAggregate>(IServiceCollection services)
        where TAggregate : Aggregate =>
        services.AddAggregate<TAggregate>("wallet", options => options.Region = "wallets");

    private static async Task AssertBalancesAsync(
        RecordedWallets data, AggregateInstance application, IEnumerable<string> ids, int added)
    {
        foreach (var id in ids)
        {
            var balance = await application.ClientOf<Wallet>().QueryAsync(id, new GetBalance());
            Assert.Equal(data.Fixture.Told[$"balance of {id}"], [$"{balance - added}"]);
        }
    }

    private static Task<AggregateCallException> FailureOf(Task call) =>
        Assert.ThrowsAsync<AggregateCallException>(() => call);

    private static async Task<List<int>> BookingsAsync<TAggregate>(AggregateInstance application, string id)
        where TAggregate : Aggregate => await application.ClientOf<TAggregate>().ReadEventsAsync(id)
        .Select(one => one.Event).OfType<Booked>().Select(booked => booked.Amount).ToListAsync();

    private static async Task<List<Reminder>> PendingAsync(AggregateInstance application, string id) =>
        await RaftReminders.Get(application.System).ListAsync(Recipient.Entity("wallets", id)).ToListAsync();

    private static Task<List<Reminder>> AwaitHandledAsync(AggregateInstance application, string id) =>
        Within.Eventually($"{id} has handled all", () => PendingAsync(application, id), all => all is []);

    private static Task<string> AwaitDegradedAsync(AggregateInstance application, string check, string named)
    {
        var checks = application.Services.GetRequiredService<HealthCheckService>();
        return Within.Eventually(
            $"{check} names {named}", LookAsync, text => text.Contains(named, StringComparison.Ordinal));

        async Task<string> LookAsync()
        {
            var entry = (await checks.CheckHealthAsync(one => one.Name == check)).Entries[check];
            return entry.Status == HealthStatus.Degraded ? entry.Description! : $"{entry.Status}";
        }
    }
}
