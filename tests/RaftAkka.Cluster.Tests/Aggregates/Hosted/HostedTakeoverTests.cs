using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record Credit(int Amount) : ICommand<int>;

internal sealed record CreditLater(int Amount) : ICommand;

internal sealed record CreditOther(string Id) : ICommand;

internal sealed record GetSum : IQuery<int>;

internal sealed record Credited(int Amount);

internal sealed record Sum(int Balance);

internal class Bill : Aggregate<Sum>
{
    public Bill()
        : base(new Sum(0))
    {
        Handle<Credit, int>((_, credit) => Store(new Credited(credit.Amount)).ThenAnswer(sum => sum.Balance));
        Handle<CreditLater>(
            (_, later) => ScheduleReminder("later", new Credited(later.Amount), TimeSpan.FromDays(1)));
        Handle<CreditOther>((_, other) => Send<Bill>(other.Id, new Credited(1)));
        HandleMessage<Credited>((_, credited) => Store(credited));
        HandleQuery<GetSum, int>((sum, _) => sum.Balance);
    }

    protected override Sum Apply(Sum state, object stored) => new(state.Balance + ((Credited)stored).Amount);
}

internal sealed class BillLine : Bill;

/// <summary>Aggregates meet the snapshots, nested prefixes and pending messages of actors.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedTakeoverTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";

    [Fact]
    public async Task An_opening_balance_in_akkas_json_is_refused_and_then_kept_or_dropped_for_each_id()
    {
        await using (var before = await StartAsync())
        {
            foreach (var id in (string[])["bill-ann", "bill-bob"])
                await before.System.ActorOf(Props.Create<Actors.OpeningAccount>(id))
                    .Ask<SaveSnapshotSuccess>(1000, Patience.Limit);

            var refusal = await Assert.ThrowsAsync<AggregateCallException>(
                () => before.ClientOf<Bill>().ExecuteAsync("ann", new Credit(5)));

            Assert.Matches("Sum.Balance.*KeepSnapshot.*TakeReplay", refusal.Message);
            Assert.Matches("KeepSnapshot", (await before.HealthAsync()).Description);
        }

        await using var after = await StartAsync(options => options.OnSnapshotConflict =
            id => id == "ann" ? SnapshotChoice.KeepSnapshot : SnapshotChoice.TakeReplay);
        Assert.Equal(1001, await after.ClientOf<Bill>().QueryAsync("ann", new GetSum()));
        Assert.Equal(1, await after.ClientOf<Bill>().QueryAsync("bob", new GetSum()));
    }

    [Theory]
    [InlineData("bill-", "line-7"), InlineData("", "bill-line-7")]
    public async Task The_class_with_the_shorter_prefix_refuses_the_ids_of_the_longer_one(
        string prefix, string id)
    {
        await using var application = await StartAsync(options => options.IdPrefix = prefix);
        var (bills, lines) = (application.ClientOf<Bill>(), application.ClientOf<BillLine>());
        await lines.ExecuteAsync("7", new Credit(3));
        Func<Task>[] calls =
        [
            () => bills.ExecuteAsync(id, new Credit(1)),
            () => bills.QueryAsync(id, new GetSum()),
            () => bills.QueryAtVersionAsync(id, version: 1, new GetSum()),
            () => bills.ReadEventsAsync(id).ToListAsync().AsTask(),
            () => bills.EraseAsync(id),
            () => bills.ExecuteAsync("1", new CreditOther(id)),
        ];

        foreach (var call in calls)
            Assert.Matches(
                "longer prefix 'bill-line-'",
                (await Assert.ThrowsAsync<AggregateCallException>(call)).Message);

        Assert.Equal(3, await lines.QueryAsync("7", new GetSum()));
        Assert.Equal(2, await bills.ExecuteAsync(id[..^1], new Credit(2)));
        Assert.Equal(4, await bills.ExecuteAsync("7", new Credit(4)));
    }

    [Fact]
    public async Task An_erase_by_persistence_id_cancels_only_the_reminders_of_the_longer_prefix()
    {
        await using var application = await StartAsync();
        var reminders = RaftReminders.Get(application.System);
        await application.ClientOf<BillLine>().ExecuteAsync("7", new CreditLater(1));
        await application.ClientOf<Bill>().ExecuteAsync("7", new CreditLater(1));

        await RaftPersistence.Get(application.System).EraseAsync("bill-line-7");

        Assert.Null(await reminders.FindAsync(Recipient.Entity("bill-line", "7"), "later"));
        Assert.NotNull(await reminders.FindAsync(Recipient.Entity("bill", "7"), "later"));
    }

    public static TheoryData<string, string, string, string> Unhandled()
    {
        var all = new TheoryData<string, string, string, string>();
        foreach (var key in (string[])["deadline", "$from/bill-ann/1"])
        {
            all.Add("bill/bob", key, nameof(Sum), "no handler for the Sum");
            all.Add("bill/bob", key, nameof(Credit), "Credit");
            all.Add("bill/bob", key, "Removed", "Removed");
            all.Add("bill/line-7", key, nameof(Credited), "longer prefix");
            all.Add($"bill/{new string('x', 300)}", key, nameof(Credited), "256");
            all.Add("removed/bob", key, nameof(Credited), "No node has tried to send it");
        }

        return all;
    }

    [Theory, MemberData(nameof(Unhandled))]
    public async Task What_nothing_handles_stays_pending_and_health_reports_it(
        string recipient, string key, string type, string reason)
    {
        await using var application = await StartAsync();
        var (store, checks) = (RaftReminders.Get(application.System).Store,
            application.Services.GetRequiredService<HealthCheckService>());
        await application.Kit.AdvanceAsync(TimeSpan.Zero);
        using var message = new Packer();
        message.Number(TypedValueSerializer.Id).Text(type)
            .Raw(type == nameof(Sum) ? """{"Balance":1}"""u8 : """{"Amount":1}"""u8);
        var pending = new StoredReminder(recipient, key)
        {
            Token = 1,
            Due = store.Now.AddMinutes(-2).UtcTicks,
            Message = message.ToArray(),
        };

        await store.ChangeAsync(ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, pending)]), default);

        await Within.Eventually(
            $"health says '{reason}'", () => checks.CheckHealthAsync(),
            report => report.Entries.Values.Any(check => check.Status == HealthStatus.Degraded
                && check.Description?.Contains(reason, StringComparison.Ordinal) == true));
        var target = recipient.Split('/');
        Assert.Single(await RaftReminders.Get(application.System)
            .ListAsync(Recipient.Entity(target[0], target[1])).ToListAsync());
        Assert.Empty(await application.ReadAsync(application.Queries.CurrentAllEvents(Offset.NoOffset())));
    }

    public void Dispose() => _folder.Dispose();

    private Task<AggregateApplication> StartAsync(Action<AggregateOptions>? change = null) =>
        AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(_server);
                (cluster.DataDirectory, cluster.Address) = (_folder["data"], _server);
            },
            services => services
                .AddAggregate<Bill>("bill", (options => options.CallTimeout = Patience.Limit) + change)
                .AddAggregate<BillLine>("bill-line", options => options.CallTimeout = Patience.Limit));
}
