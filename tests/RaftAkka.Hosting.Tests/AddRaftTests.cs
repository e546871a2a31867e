using System.Net.Sockets;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.KeyValue;
using RaftAkka.Testing.Network;

namespace RaftAkka.Hosting.Tests;

/// <summary>Servers and clients in actor systems of their own, by <c>AddRaft</c> and <c>AddRaftClient</c>.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class AddRaftTests : HostedApplication
{
    [Fact]
    public async Task An_application_without_Akka_hosts_a_server_and_finds_its_data_again()
    {
        for (var life = 1; life <= 2; life++)
        {
            using var host = Host(services => services.AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>());
            await host.StartAsync();
            var store = host.Services.GetRequiredService<IKeyValueClient>();
            if (life == 1) await store.PutAsync("kept", "over a restart");
            else Assert.Equal("over a restart", Text(await store.GetAsync("kept")));

            Assert.Null(host.Services.GetService<ActorSystem>());
            await host.StopAsync();
        }
    }

    // The host constructs all hosted services before it starts the first, and starts them in this order.
    [Fact]
    public async Task A_background_service_takes_a_client_in_its_constructor_and_calls_at_any_time()
    {
        using var host = Host(services =>
        {
            services.AddSingleton<Greeter>().AddHostedService(provider => provider.GetRequiredService<Greeter>());
            services.AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>();
        });

        await host.StartAsync();
        // If the stop comes before a thread has begun the background work, .NET 10 never runs it.
        await host.Services.GetRequiredService<Greeter>().ExecuteTask!;
        await host.StopAsync();

        Assert.Equal(
            ["from the constructor", "from the start", "from the background", "from the end"],
            host.Services.GetRequiredService<Greeter>().Written);
    }

    [Fact]
    public async Task Named_groups_are_keyed_services_and_share_a_process()
    {
        using var host = Host(services =>
        {
            foreach (var group in (string[])["orders", "stock"])
                services.AddRaft(group, options =>
                {
                    Server(options);
                    options.Members["n1"] = FreeAddress();
                    options.DataDirectory = PathOf(group);
                }).AddTypedClient<IKeyValueClient, KeyValueClient>();
        });
        await host.StartAsync();
        var orders = host.Services.GetRequiredKeyedService<IKeyValueClient>("orders");
        var stock = host.Services.GetRequiredKeyedService<IKeyValueClient>("stock");

        await orders.PutAsync("coffee", "two");

        Assert.Equal("two", Text(await orders.GetAsync("coffee")));
        Assert.Null(await stock.GetAsync("coffee"));
        Assert.Null(host.Services.GetService<IRaftClient>());
        await host.StopAsync();
    }

    [Fact]
    public async Task A_client_alone_reaches_the_server_of_another_application()
    {
        using var server = Host(services => services.AddRaft(Server));
        await server.StartAsync();
        using var application = Host(services => services.AddRaftClient(options =>
        {
            options.Cluster = "hosted";
            options.Seeds.Add(Address);
        }));
        await application.StartAsync();

        var status = await application.Services.GetRequiredService<RaftClient>().StatusAsync(Patience.Limit);

        Assert.True(Assert.Single(status.Servers).IsReachable);
        await application.StopAsync();
        await server.StopAsync();
    }

    // Akka obeys these two messages: the actor stops, and all later calls of the application fail.
    [Theory]
    [InlineData("K")]
    [InlineData("PP")]
    public async Task A_stranger_cannot_stop_an_applications_client(string manifest)
    {
        using var host = Host(services => services
            .ConfigureAll<RaftClientOptions>(client => client.ListenOn = "127.0.0.1")   // Otherwise it has no port.
            .AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>());
        await host.StartAsync();
        var store = host.Services.GetRequiredService<IKeyValueClient>();
        await store.PutAsync("greeting", "hello");
        var system = (ExtendedActorSystem)host.Services.GetServices<IHostedService>().OfType<HostedClient>().Single().System!;
        var client = system.Provider.DefaultAddress;
        var actor = await system.ActorSelection("/user/*").ResolveOne(Patience.Limit);

        using var stranger = await Stranger.WithHandshakeAsync(client.Port!.Value);
        await stranger.SendAsync(AkkaFrames.To(
            $"{client}/user/{actor.Path.Name}", AkkaFrames.Payload(AkkaFrames.Miscellaneous, manifest),
            $"{stranger.Address}/user/stranger"));
        await stranger.LeaveAsync();

        await store.PutAsync("greeting", "hello again");
        await host.StopAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Calls_in_flight_get_their_results_while_the_application_stops(bool atOnce)
    {
        using var host = Host(services => services
            .Configure<HostOptions>(options => options.ServicesStopConcurrently = atOnce)
            .ConfigureAll<RaftClientOptions>(client => client.DrainTimeout = Patience.Limit)
            .AddRaft(Server).AddTypedClient<IKeyValueClient, KeyValueClient>());
        await host.StartAsync();
        var store = host.Services.GetRequiredService<IKeyValueClient>();
        await store.PutAsync("first", "opens the session");

        var calls = Enumerable.Range(0, 50).Select(number => store.PutAsync($"key {number}", "value")).ToArray();
        await host.StopAsync();

        await Task.WhenAll(calls);
        await Assert.ThrowsAsync<CommandNotAppliedException>(() => store.PutAsync("late", "value"));
    }

    [Fact]
    public async Task Calls_of_a_host_that_never_starts_end_with_it()
    {
        var host = Host(services => services.AddRaft(Server));
        var call = host.Services.GetRequiredService<IRaftClient>().ExecuteAsync("command"u8.ToArray());

        host.Dispose();

        await Assert.ThrowsAsync<CommandNotAppliedException>(() => call);
    }

    [Fact]
    public async Task A_call_before_the_start_ends_at_its_timeout()
    {
        using var host = Host(services => services.AddRaft(Server));
        var client = host.Services.GetRequiredService<IRaftClient>();

        var refused = await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => client.ExecuteAsync("command"u8.ToArray(), TimeSpan.FromMilliseconds(1)));

        Assert.Contains("do not let the start wait", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_server_whose_port_is_taken_keeps_the_host_from_starting_and_says_so()
    {
        using var other = new TcpListener(System.Net.IPEndPoint.Parse(Address)) { ExclusiveAddressUse = true };
        other.Start();
        using var host = Host(services => services.AddRaft(Server));

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());

        Assert.StartsWith($"Raft server n1 cannot listen on {Address}", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("orders")]
    public void A_name_is_registered_once(string name)
    {
        var services = new ServiceCollection();
        services.AddRaft(name, Server);

        Assert.Throws<InvalidOperationException>(() => services.AddRaftClient(name));
        services.AddRaftClient("another");
    }

    private sealed class Greeter : BackgroundService
    {
        private readonly IKeyValueClient _store;
        private readonly Task _first;

        public Greeter(IKeyValueClient store)
        {
            _store = store;
            _first = WriteAsync("from the constructor");
        }

        public List<string> Written { get; } = [];

        public override async Task StartAsync(CancellationToken cancellationToken)
        {
            await _first;
            await WriteAsync("from the start");
            await base.StartAsync(cancellationToken);
        }

        public override async Task StopAsync(CancellationToken cancellationToken)
        {
            await base.StopAsync(cancellationToken);
            await WriteAsync("from the end");
        }

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => WriteAsync("from the background");

        private async Task WriteAsync(string text)
        {
            await _store.PutAsync("greeting", text);
            Written.Add(Text(await _store.GetAsync("greeting")));
        }
    }
}
