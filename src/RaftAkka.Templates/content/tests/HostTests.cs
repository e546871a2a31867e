using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;
using RaftAkka.TestKit;
using RaftAkka.Views;
using Xunit;

namespace Shop.Tests;

/// <summary>One instance with a real journal, and a clock that only the test moves.</summary>
public sealed class HostTests : IAsyncLifetime
{
    private static readonly Place Gift = new(10, TimeSpan.FromMinutes(15), new("ann", ["apple"], "A gift"));

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly IHost _host;

    public HostTests() => _host = new HostBuilder().ConfigureServices(services => services
        .AddAkka("shop", akka => akka
            .AddHocon("akka.loglevel = WARNING", HoconAddMode.Prepend)
            .WithExtension<JournalTestKitProvider>()
            .WithTypedValues(typeof(Order).Assembly)
            .WithRaftCluster(_folder))
        .AddAggregate<Order>(Order.Name)
        .AddAggregate<Customer>(Customer.Name)
        .AddSingleton<IMailer, Mailer>()
        .AddView<OrderList, OrderListHandler>(
            "orders", Path.Combine(_folder, "views"), view => view.From<Order>())).Build();

    [Fact]
    public async Task Orders_reach_their_customer_and_the_list_until_they_are_erased()
    {
        var kit = JournalTestKit.Get(_host.Services.GetRequiredService<ActorSystem>());
        var orders = _host.Services.GetRequiredService<IAggregateClient<Order>>();
        var customers = _host.Services.GetRequiredService<IAggregateClient<Customer>>();
        var list = _host.Services.GetRequiredService<OrderList>();
        await orders.ExecuteAsync("apples", Gift);
        await orders.ExecuteAsync("books", Gift);
        await orders.ExecuteAsync("apples", new Pay());

        await kit.RunRemindersAsync(Gift.PayWithin);
        await kit.RunViewAsync("orders");
        Assert.Equal(OrderStatus.Expired, (await orders.QueryAsync("books", new GetState())).Status);
        Assert.Equal(new(PaidOrders: 1, Spent: 10), await customers.QueryAsync("ann", new GetCustomer()));
        Assert.Equal(["books", "apples"], (await list.NewestAsync(null, page: 0)).Rows.Select(row => row.Id));
        Assert.Equal("apples", Assert.Single((await list.NewestAsync(OrderStatus.Paid, page: 0)).Rows).Id);

        await orders.EraseAsync("apples");
        await kit.RunViewAsync("orders");
        Assert.Equal(OrderStatus.Unknown, (await orders.QueryAsync("apples", new GetState())).Status);
        Assert.Equal(["books"], await list.IdsOfCustomerAsync("ann"));
    }

    [Fact]
    public async Task An_erased_customer_who_pays_again_begins_a_new_sum()
    {
        var kit = JournalTestKit.Get(_host.Services.GetRequiredService<ActorSystem>());
        var orders = _host.Services.GetRequiredService<IAggregateClient<Order>>();
        var customers = _host.Services.GetRequiredService<IAggregateClient<Customer>>();
        await PayAsync("apples");
        await orders.EraseAsync("apples");
        await customers.EraseAsync("ann");

        await PayAsync("books");

        Assert.Equal(new(PaidOrders: 1, Spent: 10), await customers.QueryAsync("ann", new GetCustomer()));

        async Task PayAsync(string order)
        {
            await orders.ExecuteAsync(order, Gift);
            await orders.ExecuteAsync(order, new Pay());
            await kit.RunRemindersAsync(TimeSpan.Zero);
        }
    }

    public Task InitializeAsync() => _host.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        Directory.Delete(_folder, recursive: true);
    }
}
