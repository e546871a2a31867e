using System.Threading.Channels;
using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence.Query;
using Akka.Streams;
using Akka.Streams.Dsl;
using Microsoft.Extensions.Configuration;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Persistence;
using RaftAkka.Typed;
using RaftAkka.Views;
using Xunit;

namespace Manual;

/// <summary>The examples that handle events get those of an aggregate, and have their results.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class EventHandlerTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly TextWriter _console = Console.Out;
    private readonly PrintedLines _printed = new();

    public EventHandlerTests() => Console.SetOut(_printed);

    public void Dispose()
    {
        Console.SetOut(_console);
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task The_first_projection_adds_up_the_payments_and_its_invoices_get_reminders()
    {
        await using var host = await SampleHost.StartAsync(IsOfSales, akka =>
        {
            SalesProjection.AddTo(akka.WithRaftCluster(_folder));
            akka.WithProjection<Dunning>("dunning");
        });
        var reminders = RaftReminders.Get(host.System);
        reminders.Register("dunning", host.System.DeadLetters);

        await host.StoreAsync("1", new OrderPaid("tea", 10));
        await host.StoreAsync("2", new OrderPaid("tea", 20));
        await SalesReport.PrintAsync(host.System);
        await host.Kit.RunProjectionAsync("dunning");

        Assert.Equal("30", await _printed.NextAsync());
        Assert.Equal([new InvoiceDue(20)], await EventsAsync(host, "invoice-order-2"));
        Assert.Equal(
            ["invoice-order-1", "invoice-order-2"],
            await reminders.ListAsync(Recipient.Actor("dunning")).Select(one => one.Key).ToListAsync());
    }

    [Fact]
    public async Task An_adapters_tag_selects_the_events_of_a_projection_and_of_a_query()
    {
        var settings = new ConfigurationBuilder()
            .AddInMemoryCollection([new("RaftCluster:DataDirectory", _folder)]).Build();
        await using var host =
            await SampleHost.StartAsync(IsOfSales, akka => TaggedSales.AddTo(akka, settings));

        await host.StoreAsync("1", new InvoiceDue(5));
        await host.StoreAsync("1", new OrderPaid("tea", 10));
        await SalesReport.PrintAsync(host.System);
        Assert.Equal("10", await _printed.NextAsync());

        _ = JournalUse.ProjectAsync(host.System, lastOffset: 0);
        Assert.Equal($"{new OrderPaid("tea", 10)}", await _printed.NextAsync());
    }

    [Fact]
    public Task The_first_view_lists_the_orders_until_they_are_erased() =>
        CheckOrderListAsync<Shop.SingleEvents.OrderRows>();

    [Fact]
    public Task The_view_with_batches_lists_the_same() => CheckOrderListAsync<Shop.OrderRows>();

    [Fact]
    public async Task The_upcaster_converts_one_old_class_and_drops_another()
    {
        await using (var old = await SampleHost.StartAsync(
            type => type == typeof(OldViewed) || type == typeof(OldLabels),
            akka => akka.WithRaftCluster(_folder)))
        {
            await old.StoreAsync("1", new OldViewed());
            await old.StoreAsync("1", new OldLabels("gift,fragile"));
        }

        await using var host = await SampleHost.StartAsync(
            type => type.DeclaringType == typeof(Mending),
            akka => Mending.Register(akka.WithRaftCluster(_folder)));

        var labeled = Assert.IsType<Mending.Labeled>(Assert.Single(await EventsAsync(host, "order-1")));
        Assert.Equal(["gift", "fragile"], labeled.Labels);
    }

    private static bool IsOfSales(Type type) => type == typeof(OrderPaid) || type == typeof(InvoiceDue);

    private static async Task<IEnumerable<object>> EventsAsync(SampleHost host, string persistenceId) =>
        await host.System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
            .CurrentEventsByPersistenceId(persistenceId, 0, long.MaxValue).Select(stored => stored.Event)
            .RunWith(Sink.Seq<object>(), host.System.Materializer());

    private async Task CheckOrderListAsync<THandler>() where THandler : class, IViewHandler<Shop.OrderList>
    {
        await using var host = await SampleHost.StartAsync(
            type => type.Namespace == nameof(Shop), akka => akka.WithRaftCluster(_folder),
            services => services.AddView<Shop.OrderList, THandler>("orders", Path.Combine(_folder, "views")));
        var list = host.Get<Shop.OrderList>();

        await host.StoreAsync("apples", new Shop.Placed(10));
        await host.StoreAsync("books", new Shop.Placed(20));
        await host.StoreAsync("cups", new Shop.Placed(30));
        await host.StoreAsync("books", new Shop.Paid(20));
        await host.Kit.RunViewAsync("orders");

        Assert.Equal([30, 10], (await list.NewestAsync("open", 0, 10)).Select(row => row.Amount));
        Assert.Equal("order-books", Assert.Single(await list.NewestAsync("paid", 0, 10)).Id);

        await host.EraseAsync("cups");
        await host.Kit.RunViewAsync("orders");

        Assert.Equal("order-apples", Assert.Single(await list.NewestAsync("open", 0, 10)).Id);
    }

    [StoredName("Viewed")]
    internal sealed record OldViewed;

    [StoredName("Labeled")]
    internal sealed record OldLabels(string Labels);

    // The examples print numbers and objects. Akka's log prints strings, which do not count.
    private sealed class PrintedLines : StringWriter
    {
        private readonly Channel<string> _lines = Channel.CreateUnbounded<string>();

        public override void WriteLine(decimal value) => _lines.Writer.TryWrite($"{value}");

        public override void WriteLine(object? value) => _lines.Writer.TryWrite($"{value}");

        public Task<string> NextAsync() =>
            _lines.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
    }
}
