using Akka.Cluster.Sharding;
using Akka.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Projections;
using RaftAkka.Cluster.Reminders;
using RaftAkka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Persistence.Catalog;
using RaftAkka.Persistence.Connections;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Views;
using Wallets;

namespace RaftAkka.Cluster.Tests.Aggregates.Hosted;

/// <summary>The script of docs/building/recipes.md, with the settings of a running server.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RepairScriptTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private string[] _servers = Addresses(1);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_script_fixes_each_wallet_with_events_once_although_it_runs_twice()
    {
        await using var application = await StartAsync();
        var wallets = application.ClientOf<Wallet>();
        var ids = Enumerable.Range(0, 70).Select(id => $"{id}").ToList();
        await Task.WhenAll(ids.Append("erased").Select(id => wallets.ExecuteAsync(id, new Deposit(1))));
        await wallets.EraseAsync("erased");
        await Assert.ThrowsAsync<AggregateCallException>(() => wallets.ExecuteAsync("typo", new Withdraw(1)));
        await application.ClientOf<Ledger>().ExecuteAsync("nested", new Ledger.Correct());

        foreach (var _ in (int[])[1, 2])
        {
            using var script = AggregateApplication.Build(Locate(0, isScript: true), AddClasses("script"));
            await RepairScript.RunAsync(script);
        }

        Assert.Equal(ids.Order(), (await wallets.ListIdsAsync().ToListAsync()).Order());
        foreach (var id in ids) Assert.Equal(6, await wallets.QueryAsync(id, new GetBalance()));
    }

    [Fact]
    public async Task The_script_sends_commands_and_only_the_application_handles_them_and_their_messages()
    {
        await using var application = await StartAsync();
        await using var script = await StartScriptAsync();
        var ids = Enumerable.Range(0, 30).Select(id => $"{id}").ToList();

        var ledgers = script.ClientOf<Ledger>();
        await Task.WhenAll(ids.Select(id => ledgers.ExecuteAsync(id, new Ledger.Correct(), "ticket-17")));

        var sites = await Within.Eventually(
            "each command and its message are handled",
            () => Task.WhenAll(ids.Select(id => ledgers.QueryAsync(id, new Ledger.GetSites()))),
            all => all.All(one => one.Split(' ').Length == 3));
        Assert.All(sites, one => Assert.Equal(" application application", one));
        Assert.Equal(" application", await ledgers.QueryAtVersionAsync("0", 1, new Ledger.GetSites()));
        await ledgers.EraseAsync("0");
        Assert.Equal("", await ledgers.QueryAsync("0", new Ledger.GetSites()));
    }

    [Fact]
    public async Task The_script_is_no_member_runs_none_of_its_parts_and_leaves_no_trace()
    {
        await using var application = await StartAsync();
        var views = Path.Combine(_folder.Path, "views");
        await using var script = await StartScriptAsync(
            services => services.AddView<WalletList, WalletRows>("stranger", views)
                .AddAggregate<Stranger>("stranger"),
            akka => akka.WithProjection("stranger", (_, _) => Task.CompletedTask));

        await script.ClientOf<Wallet>().ExecuteAsync("ann", new Deposit(1));

        Assert.Single(Akka.Cluster.Cluster.Get(application.System).State.Members);
        Assert.False(RaftCluster.Get(script.System).IsServer);
        Assert.Empty(ClusterSharding.Get(script.System).ShardTypeNames);
        Assert.Empty(RaftReminders.Get(script.System).Recipients.Queues());
        await Assert.ThrowsAsync<KeyNotFoundException>(
            () => RaftProjections.Get(application.System).GetStatusAsync("stranger"));
        var refusal = await Assert.ThrowsAsync<ViewUnavailableException>(
            () => script.Services.GetRequiredService<WalletList>().Wallets.ToListAsync());
        Assert.Contains("ClientOnly", refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(views));

        var journal = JournalConnection.Of(application.System, RaftPersistence.JournalPluginId).Client;
        var catalog = await journal.ReadCatalogAsync(default);
        Assert.DoesNotContain(
            catalog!.Under(""), entry => entry.Name.Contains("stranger", StringComparison.Ordinal));
        var health = await script.Services.GetRequiredService<HealthCheckService>()
            .CheckHealthAsync(check => check.Name == "raft-cluster");
        Assert.NotEqual(HealthStatus.Unhealthy, health.Status);
    }

    [Fact]
    public async Task A_script_with_a_renamed_aggregate_is_refused_and_does_not_list_no_ids()
    {
        await using var application = await StartAsync();
        await application.ClientOf<Wallet>().ExecuteAsync("ann", new Deposit(1));
        await using var script = await AggregateApplication.StartAsync(
            Locate(0, isScript: true), services => services.AddAggregate<Wallet>("purse"));

        var failure = await Assert.ThrowsAnyAsync<Exception>(
            async () => await script.ClientOf<Wallet>().ListIdsAsync().ToListAsync());

        Assert.Contains("catalog accept", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_class_that_no_instance_has_is_named()
    {
        await using var application = await StartAsync();
        await using var script = await StartScriptAsync(services => services.AddAggregate<Stranger>(
            "stranger", options => options.CallTimeout = TimeSpan.FromSeconds(1)));

        var failure = await Within.Eventually(
            "the search has ended",
            () => Assert.ThrowsAsync<AggregateCallException>(
                () => script.ClientOf<Stranger>().ExecuteAsync("x", new Ledger.Correct())),
            one => one.Message.Contains("has the aggregate 'stranger'", StringComparison.Ordinal));

        Assert.Equal(AggregateFailure.Unavailable, failure.Failure);
    }

    [Fact]
    public async Task A_member_that_only_a_copied_store_lists_gets_no_calls()
    {
        await using var application = await StartAsync();
        await application.ClientOf<Wallet>().ExecuteAsync("ann", new Deposit(1));
        var store = RaftLeases.Get(application.System).Store;
        var original = $"akka.tcp://studio@{Addresses(1)[0]}#1";
        await store.Client.PutAsync($"{store.Prefix}#cluster/studio/members/{original}", "2");
        await using var script = await StartScriptAsync();

        var found = await Within.Eventually(
            "a member answers", RaftFormation.Get(script.System).Search.FindAsync, all => all is not []);

        Assert.Equal([Akka.Cluster.Cluster.Get(application.System).SelfAddress], found);
    }

    [Fact]
    public async Task The_script_goes_on_when_the_instance_that_forwards_its_calls_stops()
    {
        _servers = Addresses(3);
        var instances = await Task.WhenAll(StartAsync(0), StartAsync(1), StartAsync(2));
        await using AggregateApplication first = instances[0], second = instances[1], third = instances[2];
        await Task.WhenAll(instances.Select(one => one.ClientOf<Wallet>().QueryAsync("x", new GetBalance())));
        await using var script = await StartScriptAsync();
        var wallets = script.ClientOf<Wallet>();
        var ids = Enumerable.Range(0, 30).Select(id => $"{id}").ToList();
        await Task.WhenAll(ids.Select(id => wallets.ExecuteAsync(id, new Deposit(1))));

        var oldest = (await RaftFormation.Get(script.System).Search.FindAsync())[0];
        await instances.Single(one => Akka.Cluster.Cluster.Get(one.System).SelfAddress == oldest).StopAsync();
        await Task.WhenAll(ids.Select(id => wallets.ExecuteAsync(id, new Deposit(1))));

        foreach (var id in ids) Assert.Equal(2, await wallets.QueryAsync(id, new GetBalance()));

        // One after the other, the last server would wait in vain for a majority.
        await script.StopAsync();
        await Task.WhenAll(instances.Select(one => one.StopAsync()));
    }

    [Fact]
    public async Task A_script_without_servers_does_not_open_the_directory_of_a_lone_application()
    {
        var mistake = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => AggregateApplication.StartAsync(
                cluster => (cluster.DataDirectory, cluster.ClientOnly) = (_folder.Path, true), _ => { }));

        Assert.Contains("client-only needs it", mistake.Message, StringComparison.Ordinal);
    }

    private static string[] Addresses(int count) =>
        [.. FreePorts.Find(count).Select(one => $"127.0.0.1:{one}")];

    // The script has another number of shards, which must not matter.
    private static Action<IServiceCollection> AddClasses(string site) => services => services
        .AddSingleton(new Site(site))
        .AddAggregate<Ledger>("wallet-ledger", options => options.CallTimeout = Patience.Limit)
        .AddAggregate<Wallet>("wallet", options =>
            (options.CallTimeout, options.Shards) = (Patience.Limit, site == "script" ? 7 : 30));

    private Action<RaftClusterOptions> Locate(int server, bool isScript) => cluster =>
    {
        cluster.Servers.Add(string.Join(',', _servers));
        cluster.DataDirectory = Path.Combine(_folder.Path, $"{server}");
        (cluster.Address, cluster.ClientOnly) = (_servers[server], isScript);
    };

    private Task<AggregateApplication> StartAsync(int server = 0) =>
        AggregateApplication.StartAsync(Locate(server, isScript: false), AddClasses("application"));

    private Task<AggregateApplication> StartScriptAsync(
        Action<IServiceCollection>? add = null, Action<AkkaConfigurationBuilder>? configure = null) =>
        AggregateApplication.StartAsync(Locate(0, isScript: true), AddClasses("script") + add, configure);

    internal sealed class Stranger : Aggregate<int>
    {
        public Stranger() : base(0) => Handle<Ledger.Correct>((_, _) => NoChanges);

        protected override int Apply(int state, object stored) => state;
    }

    /// <summary>Its state lists the sites at which its handlers have run.</summary>
    internal sealed class Ledger : Aggregate<string>
    {
        public Ledger(Site site) : base("")
        {
            Handle<Correct>((_, _, context) => Store(site.Name).Send<Ledger>(context.Id, "corrected"));
            HandleMessage<string>((_, _) => Store(site.Name));
            HandleQuery<GetSites, string>((sites, _) => sites);
        }

        protected override string Apply(string state, object stored) => $"{state} {stored}";

        public sealed record Correct : ICommand;

        public sealed record GetSites : Typed.IQuery<string>;
    }
}
