using System.Collections.Concurrent;
using System.Collections.Immutable;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Connections;
using RaftAkka.Persistence.Erasing;
using RaftAkka.Persistence.Headers;
using RaftAkka.Persistence.Queries;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Typed;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

internal sealed record Sell(string To, IReadOnlyList<string> Items) : ICommand;

internal sealed record Sold(string To, string Item);

internal sealed record Royalty(string Item);

internal sealed record RoyaltyPaid(string Item, string? Sender);

internal sealed record Statement(ImmutableList<string> Items);

internal sealed record GetStatement : IQuery<ImmutableList<string>>;

/// <summary>A projection sends a message to the author of each sold item.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ProjectedMessageTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly string _server = $"127.0.0.1:{FreePorts.Find(1)[0]}";
    private readonly Payouts _payouts = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Messages_arrive_once_and_in_order_and_all_effects_have_the_headers()
    {
        await using var application = await StartAsync();
        await SellAsync(application, "shop-1", "ann", "a", "b");
        await SellAsync(application, "shop-2", "ann", "c", "a");
        await SellAsync(application, "shop-1", "ann", "emit", "later");
        await application.Kit.RunRemindersAsync(TimeSpan.FromDays(2));

        await RaftProjections.Get(application.System).ResetAsync("royalties");
        await application.Kit.RunProjectionAsync("royalties");
        await application.Kit.RunRemindersAsync(TimeSpan.FromDays(2));

        var events = await application.ClientOf<Author>().ReadEventsAsync("ann").ToListAsync();
        Assert.Equal(["a", "b", "c", "a", "later"], await ItemsAsync(application, "ann"));
        Assert.Equal(new RoyaltyPaid("a", "projection:royalties"), events[0].Event);
        Assert.All(events, one => Assert.Equal("u-1", one.Headers["user"]));
        Assert.Equal(5, _payouts.Keys.Distinct().Count());
        var emitted = await application.Queries.CurrentEventsByPersistenceId("emitted", 0, long.MaxValue)
            .RunWith(Sink.Seq<EventEnvelope>(), application.System.Materializer());
        Assert.Equal("u-1", Assert.Single(emitted).GetHeaders()["user"]);
    }

    [Fact]
    public async Task A_parked_message_holds_up_only_its_recipient_and_outlasts_the_erase_of_its_cause()
    {
        await using var application = await StartAsync();
        var messages = RaftPersistence.Get(application.System).GetMessages();
        _payouts.Failing = "a";
        await SellAsync(application, "shop-1", "ann", "a");
        await SellAsync(application, "shop-2", "ann", "b");
        await SellAsync(application, "shop-2", "bob", "c");
        await application.Kit.AdvanceAsync(TimeSpan.Zero);
        var failing = await Within.Eventually(
            "it fails", () => messages.ListAsync().FirstAsync().AsTask(), first => first.Failures == 1);
        await messages.ParkAsync(failing.Recipient, failing.Key);
        await application.Kit.RunRemindersAsync();
        Assert.Empty(await ItemsAsync(application, "ann"));
        Assert.Equal(["c"], await ItemsAsync(application, "bob"));

        await application.ClientOf<Author>().EraseAsync("shop-1");
        var holders = await JournalConnection.Of(application.System, RaftPersistence.JournalPluginId).Client
            .QueryAsync(new ListMessagesOfErased(default), default);
        Assert.Equal(failing.Key, Assert.Single(holders.Messages).Key);

        _payouts.Failing = null;
        await messages.RetryAsync(failing.Recipient, failing.Key);
        await application.Kit.RunRemindersAsync(TimeSpan.FromMinutes(5));
        Assert.Equal(["a", "b"], await ItemsAsync(application, "ann"));
    }

    [Fact]
    public async Task An_event_that_is_erased_before_the_projection_gets_it_still_sends()
    {
        await using var application = await StartAsync();
        await RaftProjections.Get(application.System).PauseAsync("royalties");
        await application.ClientOf<Author>().ExecuteAsync("shop-1", new Sell("ann", ["a", "a"]), "key");
        await application.ClientOf<Author>().EraseAsync("shop-1");

        await RaftProjections.Get(application.System).ResumeAsync("royalties");
        await application.Kit.RunProjectionAsync("royalties");
        await application.Kit.RunRemindersAsync();

        Assert.Equal(["a", "a"], await ItemsAsync(application, "ann"));
        Assert.Equal(2, _payouts.Keys.Distinct().Count());
    }

    [Fact]
    public async Task Paced_messages_wait_in_their_lane()
    {
        await using var application = await StartAsync(isPaced: true);

        foreach (var author in (string[])["ann", "bob", "cy"])
            await application.ClientOf<Author>().ExecuteAsync("shop-1", new Sell(author, ["a"]));
        await RaftProjections.Get(application.System).WaitForEndAsync("royalties", Patience.Limit);

        var pending = await Within.Eventually(
            "the first arrives",
            () => RaftPersistence.Get(application.System).GetMessages().ListAsync().ToListAsync().AsTask(),
            all => all.Count == 2);
        Assert.All(pending, one => Assert.Equal(MessageState.Paced, one.State));
        Assert.Single(_payouts.Keys);
    }

    [Fact]
    public async Task A_message_to_an_erased_aggregate_is_parked()
    {
        await using var application = await StartAsync();
        await SellAsync(application, "shop-1", "ann", "a");
        await application.Kit.RunRemindersAsync();
        await application.ClientOf<Author>().EraseAsync("ann");

        await SellAsync(application, "shop-1", "ann", "b");
        await application.Kit.RunRemindersAsync();

        var parked = await RaftPersistence.Get(application.System).GetMessages().ListAsync().SingleAsync();
        Assert.Contains("Its recipient is erased", parked.LastError);
    }

    [Fact]
    public async Task After_a_restore_a_surviving_event_and_a_repeated_command_send_the_same_keys()
    {
        var file = _folder["backup"];
        await using (var original = await StartAsync())
        {
            await RaftProjections.Get(original.System).PauseAsync("royalties");
            await original.ClientOf<Author>().ExecuteAsync("shop-1", new Sell("ann", ["a", "a"]));
            await JournalTool.Patient("--seed", _server).LinesAsync("backup", file);
            await ContinueAsync(original);
        }

        var lost = _payouts.Keys.ToList();
        _payouts.Keys.Clear();
        await new JournalTool().LinesAsync(
            "restore", file, "--data", _folder["copy"], "--id", _server.Replace(':', '-'));
        await using var copy = await StartAsync("copy");
        await ContinueAsync(copy);

        Assert.Equal(lost, _payouts.Keys);
        Assert.Equal(4, lost.Distinct().Count());

        static async Task ContinueAsync(AggregateApplication application)
        {
            await RaftProjections.Get(application.System).ResumeAsync("royalties");
            await application.ClientOf<Author>().ExecuteAsync("shop-1", new Sell("ann", ["a", "a"]), "key");
            await application.Kit.RunProjectionAsync("royalties");
            await application.Kit.RunRemindersAsync();
        }
    }

    [Fact]
    public async Task A_mistake_fails_its_event_and_a_reminder_without_a_delay_is_not_even_skipped()
    {
        await using var application = await StartAsync();
        var projections = RaftProjections.Get(application.System);
        await SellAsync(application, "shop-1", "ann", "no handler", "no class");
        await SellAsync(application, "shop-1", new string('x', 300), "a");

        await application.ClientOf<Author>().ExecuteAsync("shop-1", new Sell("ann", ["at once"]));

        var status = await Within.Eventually(
            "it waits", () => projections.GetStatusAsync("royalties"), one => one.Failures.Count > 0);
        Assert.Contains("Call context.Send instead", status.Failures[0]);
        Assert.Collection(
            await projections.GetSkippedAsync("royalties").ToListAsync(),
            skipped => Assert.Contains("HandleMessage", skipped.Error),
            skipped => Assert.Contains("Call AddAggregate<Course>", skipped.Error),
            skipped => Assert.Contains("256", skipped.Error));
    }

    [Fact]
    public void A_unit_test_sees_the_messages()
    {
        var context = new ProjectionContext();

        context.Send<Author>("ann", new Royalty("a"));

        Assert.Equal([(typeof(Author), "ann", new Royalty("a"))], context.Sent);
    }

    private static Task Project(EventEnvelope envelope, ProjectionContext context)
    {
        var (to, item) = (Sold)envelope.Event;
        if (item is "emit") context.Emit("emitted", new Royalty(item));
        else if (item is "no handler") context.Send<Author>(to, new Sold(to, item));
        else if (item is "no class") context.Send<Course>(to, new Royalty(item));
        else if (item is not ("later" or "at once")) context.Send<Author>(to, new Royalty(item));
        else
            context.ChangeReminder(ReminderChange.Schedule(
                Recipient.Entity("author", to), "k", new Royalty(item),
                TimeSpan.FromDays(item is "later" ? 1 : 0)));
        return Task.CompletedTask;
    }

    private static async Task SellAsync(
        AggregateApplication application, string shop, string to, params string[] items)
    {
        await application.ClientOf<Author>().ExecuteAsync(shop, new Sell(to, items));
        await application.Kit.RunProjectionAsync("royalties");
    }

    private static Task<ImmutableList<string>> ItemsAsync(AggregateApplication application, string id) =>
        application.ClientOf<Author>().QueryAsync(id, new GetStatement());

    private Task<AggregateApplication> StartAsync(string directory = "data", bool isPaced = false) =>
        AggregateApplication.StartAsync(
            cluster =>
            {
                cluster.Servers.Add(_server);
                (cluster.DataDirectory, cluster.Address) = (_folder[directory], _server);
            },
            services => services.AddSingleton(_payouts).AddEventHeaders(_ => new() { ["user"] = "u-1" })
                .AddAggregate<Author>("author", options =>
                {
                    if (isPaced) options.Limit<Royalty>(perSecond: 0.001);
                }),
            akka => akka.WithProjection("royalties", Project, options =>
            {
                (options.Workers, options.EventTypes) = (1, [typeof(Sold)]);
                (options.OnFailure, options.Attempts) = (ProjectionFailure.Skip, 1);
            }),
            hasTestKit: !isPaced);

    private sealed class Payouts
    {
        public ConcurrentQueue<string> Keys { get; } = new();

        public string? Failing { get; set; }
    }

    private sealed class Author : Aggregate<Statement>
    {
        public Author(Payouts payouts)
            : base(new Statement([]))
        {
            Handle<Sell>((_, sell) => Store([.. sell.Items.Select(item => new Sold(sell.To, item))]));
            HandleQuery<GetStatement, ImmutableList<string>>((statement, _) => statement.Items);
            HandleMessage<Royalty>((_, royalty, context) =>
            {
                if (royalty.Item == payouts.Failing) throw new IOException("No bank.");

                payouts.Keys.Enqueue(context.IdempotencyKey);
                return Store(new RoyaltyPaid(royalty.Item, context.SenderId));
            });
        }

        protected override Statement Apply(Statement state, object stored) =>
            stored is RoyaltyPaid paid ? new(state.Items.Add(paid.Item)) : state;
    }
}
