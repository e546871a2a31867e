using Manual;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Views;
using Xunit;

namespace Wallets;

/// <summary>The recipes of one instance. RepairScriptTests runs the script, which needs two.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RecipeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_retry_opens_no_second_wallet_and_another_users_key_finds_none()
    {
        await using var host = await StartAsync(services => services.AddAggregate<Wallet>("wallet"));
        var wallets = host.Get<IAggregateClient<Wallet>>();

        var first = await Ids.OpenAsync(wallets, "ann", "a1");

        Assert.Equal(first, await Ids.OpenAsync(wallets, "ann", "a1"));
        Assert.Equal(10, await wallets.QueryAsync(first, new GetBalance()));
        Assert.NotEqual(first, await Ids.OpenAsync(wallets, "ann", "a2"));
        Assert.NotEqual(first, await Ids.OpenAsync(wallets, "anna", "1"));
        await Assert.ThrowsAsync<ArgumentNullException>(() => Ids.OpenAsync(wallets, "ann", null!));
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_payment_settles_once_whichever_comes_first(bool isWebhookEarly)
    {
        var payment = new AggregateTest<PaymentState>(() => new Payment());
        ICommand[] commands = [new StartPayment(), new ConfirmPayment()];
        if (isWebhookEarly) Array.Reverse(commands);

        await payment.ExecuteAsync(commands[0]);
        Assert.IsNotType<Settled>(Assert.Single(payment.Events));

        await payment.ExecuteAsync(commands[1]);
        Assert.IsType<Settled>(payment.Events[^1]);

        await payment.ExecuteAsync(new ConfirmPayment());
        Assert.Empty(payment.Events);
    }

    [Fact]
    public async Task An_address_has_one_owner_whose_next_query_shows_it()
    {
        await using var host = await StartAsync(AddUsers);
        var addresses = host.Get<IAggregateClient<EmailAddress>>();
        var users = host.Get<IAggregateClient<User>>();

        await EmailAddress.SignUpAsync(addresses, users, "ann", "ann@example.com");
        Assert.Equal(new("ann@example.com"), await users.QueryAsync("ann", new GetProfile()));

        await EmailAddress.SignUpAsync(addresses, users, "ann", "ann@example.com");
        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => EmailAddress.SignUpAsync(addresses, users, "bea", " Ann@Example.com"));

        Assert.Equal("taken", refusal.Code);
        Assert.Equal(new(null), await users.QueryAsync("bea", new GetProfile()));
    }

    [Fact]
    public async Task A_users_second_address_is_refused_and_becomes_free_again()
    {
        await using var host = await StartAsync(AddUsers);
        var addresses = host.Get<IAggregateClient<EmailAddress>>();
        var users = host.Get<IAggregateClient<User>>();
        await EmailAddress.SignUpAsync(addresses, users, "ann", "ann@example.com");
        await EmailAddress.SignUpAsync(addresses, users, "ann", "Ann@example.com");

        var refusal = await Assert.ThrowsAsync<AggregateCallException>(
            () => EmailAddress.SignUpAsync(addresses, users, "ann", "b@example.com"));
        await host.Kit.RunRemindersAsync();
        await EmailAddress.SignUpAsync(addresses, users, "bea", "b@example.com");

        Assert.Equal("registered", refusal.Code);
        Assert.Equal(new("ann@example.com"), await users.QueryAsync("ann", new GetProfile()));
        Assert.Equal(new("b@example.com"), await users.QueryAsync("bea", new GetProfile()));
    }

    [Fact]
    public async Task A_declined_address_becomes_free_under_a_tenants_id()
    {
        await using var host = await StartAsync(AddUsers);
        var addresses = host.Get<IAggregateClient<EmailAddress>>();
        var users = host.Get<IAggregateClient<User>>();
        var id = Tenants.IdOf(Guid.NewGuid(), EmailAddress.IdOf("b@example.com"));
        await users.ExecuteAsync("ann", new Register("ann@example.com"));

        await addresses.ExecuteAsync(id, new Claim("ann", "b@example.com"));
        await host.Kit.RunRemindersAsync();
        await addresses.ExecuteAsync(id, new Claim("bea", "b@example.com"));
        await host.Kit.RunRemindersAsync();

        Assert.Equal(new("b@example.com"), await users.QueryAsync("bea", new GetProfile()));
    }

    [Fact]
    public async Task A_repeated_release_leaves_the_next_owners_claim()
    {
        var address = new AggregateTest<Owner>(() => new EmailAddress());
        await address.ExecuteAsync(new Claim("ann", "a@example.com"));
        await address.ExecuteAsync(new Release("ann"));
        await address.ExecuteAsync(new Claim("bea", "a@example.com"));

        await address.ExecuteAsync(new Release("ann"));

        Assert.Equal(new("bea"), address.State);
    }

    [Fact]
    public async Task A_sign_up_that_ends_after_its_claim_still_registers_the_user()
    {
        await using var host = await StartAsync(AddUsers);

        await host.Get<IAggregateClient<EmailAddress>>().ExecuteAsync("1", new Claim("ann", "a@example.com"));
        await host.Kit.RunRemindersAsync();

        var profile = await host.Get<IAggregateClient<User>>().QueryAsync("ann", new GetProfile());
        Assert.Equal("a@example.com", profile.Address);
    }

    [Fact]
    public async Task Tenants_have_wallets_of_the_same_name_and_list_only_their_own()
    {
        await using var host = await StartAsync(services => services.AddAggregate<Wallet>("wallet")
            .AddView<WalletList, WalletRows>(
                "wallets", Path.Combine(_folder, "views"), view => view.From<Wallet>()));
        var (wallets, list) = (host.Get<IAggregateClient<Wallet>>(), host.Get<WalletList>());
        var (first, second) = (Guid.NewGuid(), Guid.NewGuid());

        await wallets.ExecuteAsync(Tenants.IdOf(first, "a:1"), new Deposit(10));
        await wallets.ExecuteAsync(Tenants.IdOf(second, "a:1"), new Deposit(50));
        Assert.Equal(7, await wallets.ExecuteAsync(Tenants.IdOf(first, "a:1"), new Withdraw(3)));
        await host.Kit.RunViewAsync("wallets");

        Assert.Equal([7], await list.WalletsOf(first).Select(row => row.Balance).ToListAsync());
        Assert.Equal([50], await list.WalletsOf(second).Select(row => row.Balance).ToListAsync());
    }

    [Fact]
    public async Task Erasing_a_person_leaves_the_books_as_they_are()
    {
        await using var host = await StartAsync(services => services
            .AddAggregate<Wallet>("wallet").AddAggregate<Person>("person")
            .AddView<Books, BookRows>(
                "books", Path.Combine(_folder, "views"), view => view.IdPrefixes = ["wallet-", "person-"]));
        var (people, wallets) = (host.Get<IAggregateClient<Person>>(), host.Get<IAggregateClient<Wallet>>());
        var (books, id) = (host.Get<Books>(), $"{Guid.NewGuid()}");
        await people.ExecuteAsync(id, new SetName("Ann Lee"));
        await wallets.ExecuteAsync(id, new Deposit(10));
        await wallets.ExecuteAsync(id, new Withdraw(3));
        await host.Kit.RunViewAsync("books");
        Assert.Equal(["Ann Lee: 10", "Ann Lee: -3"], await books.Statement().ToListAsync());

        await people.EraseAsync(id);

        await host.Kit.RunViewAsync("books");
        Assert.Equal(["(erased): 10", "(erased): -3"], await books.Statement().ToListAsync());
        Assert.Equal(new(null), await people.QueryAsync(id, new GetDetails()));
        Assert.Equal(7, await wallets.QueryAsync(id, new GetBalance()));
    }

    [Fact]
    public async Task Each_of_thousands_of_buyers_gets_one_refund()
    {
        await using var host =
            await StartAsync(services => services.AddAggregate<Show>("show").AddAggregate<Buyer>("buyer"));
        var (shows, buyers) = (host.Get<IAggregateClient<Show>>(), host.Get<IAggregateClient<Buyer>>());
        var ids = Enumerable.Range(0, 2001).Select(id => $"{id}").ToList();
        await shows.ExecuteAsync("hamlet", new SellTickets([.. ids]));

        await shows.ExecuteAsync("hamlet", new CancelShow());
        await host.Kit.RunRemindersAsync();

        await Parallel.ForEachAsync(ids, async (id, stop) =>
            Assert.Equal(["hamlet"], await buyers.QueryAsync(id, new GetRefunds(), stop)));
    }

    private static void AddUsers(IServiceCollection services) =>
        services.AddAggregate<EmailAddress>("address").AddAggregate<User>("user");

    private Task<SampleHost> StartAsync(Action<IServiceCollection> add) => SampleHost.StartAsync(
        type => type.Namespace == nameof(Wallets), akka => akka.WithRaftCluster(_folder), add);
}
