using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Client;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Aggregates.Sharding;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Formats;
using RaftAkka.Persistence.Mending;
using RaftAkka.Persistence.Reminders;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>Messages with real sharding: the test kit, upcasters and the erase.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedMessageTests : IDisposable
{
    private const int Always = int.MaxValue;

    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(200);

    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly Depot _depot = new();

    [Fact]
    public async Task The_kit_passes_back_offs_within_its_time()
    {
        await using var application = await StartAsync();
        var (couriers, start) = (application.ClientOf<Courier>(), application.Kit.Now);
        await couriers.ExecuteAsync("ann", To("bob", new("tea", Failures: 3), new("jam", Failures: 1)));
        await couriers.ExecuteAsync("bob", new DeliverIn(TimeSpan.FromSeconds(20)));

        await application.Kit.RunRemindersAsync(TimeSpan.FromMinutes(2), Patience.Limit);

        Assert.Equal(["later 1", "tea 4", "jam 2"], await couriers.QueryAsync("bob", new GetDelivered()));
        Assert.Equal(start.AddMinutes(2), application.Kit.Now);
    }

    [Theory]
    [InlineData(0, 1), InlineData(20, 3), InlineData(86_400, 11)]
    public async Task The_kit_throws_after_ten_back_offs_or_at_the_end_of_its_time(int seconds, int runs)
    {
        await using var application = await StartAsync();
        await application.ClientOf<Courier>().ExecuteAsync("ann", To("bob", new Packet("tea", Always)));
        await application.Kit.AdvanceAsync(TimeSpan.Zero);
        await AwaitHealthAsync(application, "No van");

        var timeout = await Assert.ThrowsAsync<TimeoutException>(
            () => application.Kit.RunRemindersAsync(TimeSpan.FromSeconds(seconds), TimeSpan.FromSeconds(2)));

        Assert.Matches("^Nobody has acknowledged .* Its handler has failed", timeout.Message);
        Assert.Equal(runs, _depot.RunsOf("tea"));
    }

    [Fact]
    public async Task An_operator_parks_a_failing_message_and_its_retry_is_a_first_attempt_without_a_limit()
    {
        await using var application = await StartAsync(options => options.Limit<Packet>(perSecond: 0.001));
        var couriers = application.ClientOf<Courier>();
        var messages = RaftPersistence.Get(application.System).GetMessages();
        await couriers.ExecuteAsync("ann", To("bob", new("tea", Failures: 1), new("jam")));
        await application.Kit.AdvanceAsync(TimeSpan.Zero);
        var failing = await Within.Eventually(
            "it fails", () => messages.ListAsync().FirstAsync().AsTask(), first => first.Failures == 1);

        await messages.ParkAsync(failing.Recipient, failing.Key);
        await application.Kit.RunRemindersAsync(TimeSpan.FromHours(1), Patience.Limit);
        Assert.Equal(1, _depot.RunsOf("tea"));
        await messages.RetryAsync(failing.Recipient, failing.Key);

        var shelf = await Within.Eventually(
            "both arrive", () => couriers.QueryAsync("bob", new GetDelivered()), all => all.Count == 2);
        Assert.Equal(["tea 1", "jam 1"], shelf);
    }

    [Fact]
    public async Task A_negative_delay_means_now_and_an_infinite_one_is_refused()
    {
        await using var application = await StartAsync();
        var couriers = application.ClientOf<Courier>();

        await couriers.ExecuteAsync("ann", new DeliverIn(TimeSpan.MinValue));
        await application.Kit.RunRemindersAsync();

        Assert.Equal(["later 1"], await couriers.QueryAsync("ann", new GetDelivered()));
        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => couriers.ExecuteAsync("ann", new DeliverIn(Timeout.InfiniteTimeSpan)));
        Assert.Contains("expected 0 to 100 years", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deadline"), InlineData("$from/courier-ann/r1.0")]
    public async Task An_upcaster_converts_what_an_earlier_release_has_left_pending(string key)
    {
        await using var application = await StartAsync(
            mend: old => new Packet($"{old.PersistenceId} {old.SequenceNr} {old.AsJson()["Text"]}"));

        await ScheduleOldParcelAsync(application, key);
        await application.Kit.RunRemindersAsync();

        var delivered = await application.ClientOf<Courier>().QueryAsync("bob", new GetDelivered());
        Assert.Equal(["courier-bob 0 tea 1"], delivered);
    }

    [Theory]
    [InlineData("null", "has returned null"), InlineData("other", "no handler for the Delivered")]
    [InlineData("throws", "OldParcel"), InlineData("absent", "OldParcel")]
    public async Task An_upcaster_drops_no_message_and_health_names_it(string result, string text)
    {
        await using var application = await StartAsync(mend: result == "absent" ? null : old => result switch
        {
            "null" => null,
            "other" => new Delivered("tea"),
            _ => throw old.Error,
        });

        await ScheduleOldParcelAsync(application, "deadline");

        Assert.Equal(HealthStatus.Degraded, (await AwaitHealthAsync(application, text)).Status);
        var reminders = RaftReminders.Get(application.System);
        Assert.NotNull(await reminders.FindAsync(Recipient.Entity(Courier.Name, "bob"), "deadline"));
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    public async Task The_messages_of_an_erased_id_arrive_in_their_order(bool isByPersistenceId)
    {
        await using var application = await StartAsync();
        var (couriers, opening) = (application.ClientOf<Courier>(), new TaskCompletionSource());
        _depot.Opened = opening.Task;
        await couriers.ExecuteAsync("ann", To("bob", new("tea"), new("jam")));

        await (isByPersistenceId
            ? RaftPersistence.Get(application.System).EraseAsync("courier-ann")
            : couriers.EraseAsync("ann"));
        Assert.Empty(await couriers.QueryAsync("ann", new GetDelivered()));
        opening.SetResult();
        await application.Kit.RunRemindersAsync();

        Assert.Equal(["tea 1", "jam 1"], await couriers.QueryAsync("bob", new GetDelivered()));
    }

    [Fact]
    public async Task Behind_a_failing_message_each_way_of_erasing_fails_and_removes_nothing()
    {
        AggregateOptions options = null!;
        await using var application = await StartAsync(own => options = own);
        var couriers = application.ClientOf<Courier>();
        await couriers.ExecuteAsync("ann", To("ann", new Packet("tea", Always)));
        options.CallTimeout = Soon;
        var withoutClass = JournalConnection.Of(application.System, RaftPersistence.JournalPluginId).Client;

        var ofClient = await Assert.ThrowsAsync<AggregateCallException>(() => couriers.EraseAsync("ann"));
        var ofId = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => RaftPersistence.Get(application.System).EraseAsync("courier-ann"));
        var ofTool = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => withoutClass.EraseAsync([.. "courier-ann"u8], default));

        Assert.Equal(AggregateFailure.Unavailable, ofClient.Failure);
        Assert.All<Exception>([ofClient, ofId, ofTool], e => Assert.Matches("to 'courier/ann'", e.Message));
        Assert.Equal([new Delivered("sent")], await application.EventsAsync("courier-ann"));
    }

    [Fact]
    public async Task A_handler_erases_its_own_aggregate_and_the_message_of_that_decision_arrives()
    {
        await using var application = await StartAsync();
        var couriers = application.ClientOf<Courier>();

        await couriers.ExecuteAsync("ann", To("ann", new Packet("tea") { Erases = true }));
        await application.Kit.RunRemindersAsync();

        Assert.Empty(await couriers.QueryAsync("ann", new GetDelivered()));
        Assert.Equal(["sent 1"], await couriers.QueryAsync("heir", new GetDelivered()));
        Assert.Equal(1, _depot.RunsOf("tea"));
    }

    [Fact]
    public async Task Before_level_7_a_handler_that_erases_its_id_and_sends_a_message_fails()
    {
        await using var application = await StartAsync(holdsLevel: true);
        var couriers = application.ClientOf<Courier>();

        await couriers.ExecuteAsync("ann", To("ann", new Packet("tea") { Erases = true }));

        await AwaitHealthAsync(application, "feature level 7");
        Assert.Equal(["sent"], await couriers.QueryAsync("ann", new GetDelivered()));
    }

    [Fact]
    public async Task Another_instance_learns_that_a_message_has_failed()
    {
        await using var first = await StartAsync(options => options.Shards = 1);
        await first.ClientOf<Courier>().ExecuteAsync("ann", To("bob", new Packet("tea", Always)));
        await AwaitHealthAsync(first, "No van");
        await using var second = await StartAsync(options => options.Shards = 1, isServer: false);
        var region = (await second.Services.GetRequiredService<AggregateHost>().Regions)[typeof(Courier)];
        var failed = (await RaftReminders.Get(second.System).ListAsync(Recipient.Entity(Courier.Name, "bob"))
            .SingleAsync()).Stored;

        await Within.Eventually(
            "the first answers",
            () => region.AwaitsRetryAsync(new("bob", failed.Key, failed.Token, failed.Due)),
            awaitsRetry => awaitsRetry);

        Assert.False(await region.AwaitsRetryAsync(new("bob", failed.Key, failed.Token + 1, failed.Due)));
    }

    public void Dispose() => _folder.Dispose();

    private static Dispatch To(string id, params Packet[] packets) => new(Courier.Name, id, packets);

    private static Task<HealthReportEntry> AwaitHealthAsync(AggregateApplication application, string text) =>
        Within.Eventually(
            $"health names '{text}'", application.HealthAsync,
            report => report.Description?.Contains(text, StringComparison.Ordinal) == true);

    private static async Task ScheduleOldParcelAsync(AggregateApplication application, string key)
    {
        using var message = new Packer();
        message.Number(TypedValueSerializer.Id).Text("OldParcel").Raw("""{"Text":"tea"}"""u8);
        var reminder = new StoredReminder("courier/bob", key) { Token = 1, Message = message.ToArray() };
        await RaftReminders.Get(application.System).Store
            .ChangeAsync(ReminderEdit.Encode([new(ReminderAction.ScheduleKnown, reminder)]), default);
    }

    private Task<AggregateApplication> StartAsync(
        Action<AggregateOptions>? change = null, Func<UnreadableEvent, object?>? mend = null,
        bool isServer = true, bool holdsLevel = false) => AggregateApplication.StartAsync(
        cluster =>
        {
            cluster.Servers.Add(_server);
            if (isServer) (cluster.DataDirectory, cluster.Address) = (_folder["data"], _server);
        },
        services => services.AddSingleton(_depot).AddAggregate<Courier>(Courier.Name, options =>
        {
            options.CallTimeout = options.HandlerTimeout = Patience.Limit;
            change?.Invoke(options);
        }),
        akka =>
        {
            akka.AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend);
            if (holdsLevel) akka.AddHocon("akka.raft-cluster.hold-feature-level = on", HoconAddMode.Prepend);
            if (mend is not null) akka.WithEventMender(mend);
        });
}
