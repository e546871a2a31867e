using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Event;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.KeyValue;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

/// <summary>Raft in the application's own actor system, by <c>WithRaftInSharedSystem</c> and <c>WithRaftClientInSharedSystem</c>.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SharedSystemTests : HostedApplication
{
    [Fact]
    public async Task An_application_hosts_a_server_and_its_client_in_its_own_actor_system()
    {
        using var host = Host(services => services
            .AddPatientAkka("app", akka => akka.WithRaftInSharedSystem(Server).WithRaftClientInSharedSystem(options =>
            {
                options.Cluster = "hosted";
                options.Seeds.Add(Address);
            })));
        await host.StartAsync();

        var client = new KeyValueClient(host.Services.GetRequiredService<ActorSystem>().GetRaftClient());
        await client.PutAsync("greeting", "hello");
        var entry = await client.GetAsync("greeting");

        Assert.Equal("hello", Text(entry));
        await host.StopAsync();
    }

    // The client is local, so no frame limits its commands. Akka's default frame has 128,000 bytes.
    [Fact]
    public async Task A_server_refuses_a_command_that_its_transport_cannot_replicate()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka => akka
            .WithRaftInSharedSystem(Server).WithRaftClientInSharedSystem(Client)));
        await host.StartAsync();
        var client = new KeyValueClient(host.Services.GetRequiredService<ActorSystem>().GetRaftClient());

        await client.PutAsync("fits", new string('x', 110_000));
        var refused = await Record.ExceptionAsync(() => client.PutAsync("too large", new string('x', 128_000)));

        Assert.Contains("maximum-frame-size", refused?.Message);
        Assert.Null(await client.GetAsync("too large"));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_client_in_another_actor_system_reaches_the_server()
    {
        using var server = Host(services => services.AddPatientAkka("app", akka => akka.WithRaftInSharedSystem(Server)));
        await server.StartAsync();
        using var application = Host(services => services
            .AddPatientAkka("elsewhere", akka => akka.WithRaftClientInSharedSystem(options =>
            {
                options.Cluster = "hosted";
                options.Seeds.Add(Address);
                options.ServerSystem = "app";
                options.ListenOn = "127.0.0.1";
            })));
        await application.StartAsync();

        var status = await application.Services.GetRequiredService<ActorSystem>().GetRaftClient().StatusAsync(Patience.Limit);

        var leader = Assert.Single(status.Servers);
        Assert.True(leader.IsReachable);
        await application.StopAsync();
        await server.StopAsync();
    }

    // As behind a port mapping: others reach the server at an address that this machine does not have.
    [Fact]
    public async Task A_server_can_listen_on_an_address_that_others_do_not_use()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            options.Members["n1"] = "192.0.2.1:4051";
            options.Listen = Address;
        })));
        await host.StartAsync();

        var system = (ExtendedActorSystem)host.Services.GetRequiredService<ActorSystem>();
        Assert.Equal("akka.tcp://app@192.0.2.1:4051", $"{system.Provider.DefaultAddress}");
        using var caller = new TcpClient();
        await caller.ConnectAsync(IPEndPoint.Parse(Address));
        await host.StopAsync();
    }

    [Fact]
    public async Task The_servers_actor_is_in_the_registry()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka => akka.WithRaftInSharedSystem(Server)));
        await host.StartAsync();

        var node = await host.Services.GetRequiredService<IRequiredActor<RaftNode>>().GetAsync();

        Assert.Equal("/user/raft", node.Path.ToStringWithoutAddress());
        await host.StopAsync();
    }

    [Fact]
    public void A_server_without_a_state_machine_is_refused_at_once()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Built(akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            options.StateMachine = null;
            options.Cluster = "";
            options.DataDirectory = "";
        })));

        Assert.All((string[])["StateMachine", "Cluster", "DataDirectory"], missing =>
            Assert.Single(refused.Mistakes, mistake => mistake.StartsWith(missing, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_server_that_is_not_among_its_members_is_refused_at_once()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Built(akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            options.Server = "n9";
        })));

        Assert.Contains("n9", refused.Message, StringComparison.Ordinal);
        Assert.Contains("n1", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Settings_in_code_are_validated_like_settings_in_files()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Built(akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            options.Tune = settings => settings with
            {
                HeartbeatInterval = settings.ElectionTimeoutMin, WindowEntriesMax = 0,
            };
        })));

        Assert.Contains("HeartbeatInterval", refused.Mistakes[1], StringComparison.Ordinal);
        Assert.Contains("WindowEntriesMax", refused.Mistakes[0], StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_unconfigured_client_fails_with_instructions()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka => akka.WithRaftInSharedSystem(Server)));
        await host.StartAsync();

        var missing = Assert.Throws<InvalidOperationException>(
            () => host.Services.GetRequiredService<ActorSystem>().GetRaftClient());

        Assert.Contains("WithRaftClient", missing.Message, StringComparison.Ordinal);
        await host.StopAsync();
    }

    [Fact]
    public async Task Two_groups_share_one_actor_system()
    {
        using var host = Host(services => services.AddPatientAkka("app", akka =>
        {
            foreach (var group in (string[])["orders", "stock"])
                akka.WithRaftInSharedSystem(options =>
                {
                    Server(options);
                    options.Group = group;
                    options.DataDirectory = PathOf(group);
                })
                .WithRaftClientInSharedSystem(options =>
                {
                    options.Cluster = "hosted";
                    options.Group = group;
                    options.Seeds.Add(Address);
                });
        }));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var (orders, stock) = (new KeyValueClient(system.GetRaftClient("orders")), new KeyValueClient(system.GetRaftClient("stock")));

        await orders.PutAsync("coffee", "two");

        Assert.Equal("two", Text(await orders.GetAsync("coffee")));
        Assert.Null(await stock.GetAsync("coffee"));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_system_that_accepts_only_Raft_admits_all_of_its_groups()
    {
        string[] groups = ["orders", "stock"];
        using var host = Host(services => services.AddPatientAkka("raftakka", akka =>
        {
            akka.AddHocon("akka.remote.dot-netty.tcp.inbound-messages = raft", HoconAddMode.Prepend)
                .AddHocon(ReferenceConfig.Default, HoconAddMode.Append);
            foreach (var group in groups)
                akka.WithRaftInSharedSystem(options =>
                {
                    Server(options);
                    (options.Group, options.DataDirectory) = (group, PathOf(group));
                });
        }));
        await host.StartAsync();

        foreach (var group in groups)
        {
            using var remote = Host(services => services.AddRaftClient(group, Client));
            await remote.StartAsync();
            await new KeyValueClient(remote.Services.GetRequiredKeyedService<RaftAkka.Client.IRaftClient>(group)).PutAsync("coffee", "two");
            await remote.StopAsync();
        }

        await host.StopAsync();
    }

    [Fact]
    public void The_applications_HOCON_applies_below_the_options()
    {
        var refused = Assert.Throws<RaftConfigurationException>(() => Built(akka => akka
            .AddHocon("raft { cluster-id = other, heartbeat-intervall = 20 ms, election-timeout.min = soon }", HoconAddMode.Append)
            .WithRaftInSharedSystem(Server)));

        Assert.Equal(2, refused.Mistakes.Count);
        Assert.Contains("Did you mean raft.heartbeat-interval?", refused.Message, StringComparison.Ordinal);
        Assert.Contains("raft.election-timeout.min is 'soon'", refused.Message, StringComparison.Ordinal);
    }

    // Akka's own transport ignores the setting, and everything would be readable on the wire.
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void TLS_is_refused_without_the_transport_for_it(bool isServer)
    {
        File.WriteAllText(PathOf("tls.conf"), "raft.tls { enabled = on, certificate = own.pem, authorities = [own.pem] }");

        var refused = Assert.Throws<RaftConfigurationException>(() => Built(akka => _ = isServer
            ? akka.WithRaftInSharedSystem(options =>
            {
                Server(options);
                options.ConfigFile = PathOf("tls.conf");
            })
            : akka.WithRaftClientInSharedSystem(options =>
            {
                options.Cluster = "hosted";
                options.Seeds.Add(Address);
                options.ListenOn = "127.0.0.1";
                options.ConfigFile = PathOf("tls.conf");
            })));

        Assert.Contains("raft.tls.enabled is on", refused.Message, StringComparison.Ordinal);
        Assert.Contains("transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task TLS_is_spoken_with_the_certificate_in_the_servers_file()
    {
        using var certificate = HostedTlsTests.SelfSigned();
        File.WriteAllText(PathOf("own.pem"), $"{certificate.ExportCertificatePem()}\n{HostedTlsTests.KeyOf(certificate)}");
        File.WriteAllText(PathOf("tls.conf"), "raft.tls { enabled = on, certificate = own.pem, authorities = [own.pem] }");
        using var host = Host(services => services.AddPatientAkka("app", akka => akka
            .AddHocon("akka.remote.dot-netty.tcp.transport-class = \"RaftAkka.Tcp.TcpTransport, RaftAkka\"", HoconAddMode.Append)
            .WithRaftInSharedSystem(options =>
            {
                Server(options);
                options.ConfigFile = PathOf("tls.conf");
            })));
        await host.StartAsync();

        await HostedTlsTests.ShakeHandsAsync(Address, certificate);

        await host.StopAsync();
    }

    [Fact]
    public void A_second_server_of_a_group_is_refused() => Assert.Contains(
        "two servers of the Raft group \"raft\"",
        Assert.Throws<InvalidOperationException>(
            () => Built(akka => akka.WithRaftInSharedSystem(Server).WithRaftInSharedSystem(Server))).Message);

    [Fact]
    public void A_second_client_of_a_group_is_refused() => Assert.Contains(
        "two clients of the Raft group \"raft\"",
        Assert.Throws<InvalidOperationException>(() => Built(akka => akka
            .WithRaftInSharedSystem(Server).WithRaftClientInSharedSystem(Client).WithRaftClientInSharedSystem(Client))).Message);

    [Fact]
    public void Two_groups_with_different_addresses_are_refused() => Assert.Contains(
        "would get no messages",
        Mistakes(akka => akka.WithRaftInSharedSystem(Server).WithRaftInSharedSystem(options =>
        {
            Server(options);
            (options.Group, options.DataDirectory, options.Members["n1"]) = ("stock", PathOf("stock"), FreeAddress());
        })));

    [Theory]
    [InlineData("raft.election-timeout.min = soon", "raft.election-timeout.min is 'soon'")]
    [InlineData("raft.client.timeout = soon", "raft.client.timeout is 'soon'")]
    [InlineData("raft.heartbeat-intervall = 20 ms", "Did you mean raft.heartbeat-interval?")]
    [InlineData("raft.listen = \"127.0.0.1:1\"", "added after the server")]
    public void HOCON_that_is_added_later_is_not_ignored(string hocon, string mistake) => Assert.Contains(
        mistake,
        Mistakes(akka => akka.WithRaftInSharedSystem(Server).WithRaftClientInSharedSystem(Client).AddHocon(hocon, HoconAddMode.Append)));

    [Fact]
    public void Settings_without_effect_are_mistakes()
    {
        File.WriteAllText(PathOf("raft.conf"), "akka.loglevel = DEBUG");

        var mistakes = Mistakes(akka => akka.WithRaftInSharedSystem(options =>
        {
            Server(options);
            (options.ConfigFile, options.ConfigureRemoting, options.Listen) = (PathOf("raft.conf"), false, Address);
        }));

        Assert.Contains("the section akka has no effect", mistakes);
        Assert.Contains("no effect while ConfigureRemoting is false", mistakes);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void One_warning_names_the_missing_settings(bool hasServer)
    {
        var warnings = new Warnings();

        Built(akka => WithServer(akka.WithActors(Subscribe)).WithRaftClientInSharedSystem(options =>
        {
            Client(options);
            options.ListenOn = hasServer ? null : "127.0.0.1";
        }));

        Assert.Contains("maximum-frame-size", Assert.Single(warnings.Lines, line => line.Contains("Raft also needs")));

        AkkaConfigurationBuilder WithServer(AkkaConfigurationBuilder akka) => hasServer ? akka.WithRaftInSharedSystem(Server) : akka;

        void Subscribe(ActorSystem system, IActorRegistry _) => system.EventStream.Subscribe(warnings, typeof(Warning));
    }

    private void Client(RaftClientOptions options)
    {
        options.Cluster = "hosted";
        options.Seeds.Add(Address);
    }

    private static string Mistakes(Action<AkkaConfigurationBuilder> configure) =>
        Assert.Throws<RaftConfigurationException>(() => Built(configure)).Message;

    private static void Built(Action<AkkaConfigurationBuilder> configure)
    {
        ActorSystem? started = null;
        using var host = Host(services => services.AddAkka(
            "app", (akka, _) => configure(akka.WithActors((system, _) => { started = system; }))));
        try
        {
            host.StartAsync().GetAwaiter().GetResult();
        }
        finally
        {
            started?.Terminate().GetAwaiter().GetResult();
        }
    }

    /// <summary>Collects log lines on the thread that logs them.</summary>
    private sealed class Warnings : MinimalLogger
    {
        public ConcurrentQueue<string> Lines { get; } = new();

        protected override void Log(object message) => Lines.Enqueue($"{message}");
    }
}
