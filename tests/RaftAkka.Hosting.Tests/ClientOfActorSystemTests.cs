using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Actors;
using RaftAkka.KeyValue.Data;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

/// <summary>The ways in which an application's actor system gets a client.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ClientOfActorSystemTests : HostedApplication
{
    private const string StockRemoting = """
        akka.loglevel = OFF
        akka.actor.provider = remote
        akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 }

        """;

    private string ClientHocon =>
        $"{PatientHosting.Hocon}raft {{ cluster-id = hosted, client.seeds = [\"{Address}\"] }}";

    [Fact]
    public async Task A_plain_system_keeps_its_json_remoting_and_takes_its_client_with_it()
    {
        using var server = Host(services => services.AddRaft(Server));
        await server.StartAsync();
        using var system = ActorSystem.Create("shop", StockRemoting + ClientHocon);
        using var other =
            (ExtendedActorSystem)ActorSystem.Create("other", Patience.Akka + StockRemoting);
        var store = system.ActorOf(KeyValueClientActor.Props(system));
        var client = RaftClient.For(system);

        // Larger than a frame of the application's transport.
        await store.Ask<KeyVersion>(new Put("a", new byte[200_000]), Patience.Limit);
        var echo = other.ActorOf<Echo>().Path.ToStringWithAddress(other.Provider.DefaultAddress);
        Assert.Equal(new Note("hi"), await system.ActorSelection(echo).Ask(new Note("hi"), Patience.Limit));

        Assert.Same(client, RaftClient.For(system));
        await system.Terminate();
        Assert.True(client.Stopped.IsCompleted);
    }

    [Fact]
    public async Task A_server_that_is_set_to_dial_its_clients_answers_one_that_does_not_listen()
    {
        await File.WriteAllTextAsync(PathOf("raft.conf"), "akka.remote.use-passive-connections = off");
        using var server = Host(services => services.AddRaft(raft =>
        {
            Server(raft);
            raft.ConfigFile = PathOf("raft.conf");
        }));
        await server.StartAsync();
        using var system = ActorSystem.Create("shop", ClientHocon);

        var store = system.ActorOf(KeyValueClientActor.Props(system));

        Assert.Equal(1, (await store.Ask<KeyVersion>(new Put("a", "1"), Patience.Limit)).Version);
    }

    [Fact]
    public void Missing_settings_are_named_before_an_actor_starts()
    {
        using var system = ActorSystem.Create("shop", Patience.Akka);

        var refused = Assert.Throws<RaftConfigurationException>(() => KeyValueClientActor.Props(system));

        Assert.Contains("raft.client.seeds", refused.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("AddRaft"), InlineData("WithRaftClient"), InlineData("HOCON")]
    public async Task The_registry_has_an_actor_over_the_client_of(string source)
    {
        using var host = Host(services =>
        {
            if (source == "AddRaft") services.AddRaft(Server);
            services.AddPatientAkka("shop", akka =>
            {
                if (source != "AddRaft") akka.WithRaft(Server);
                if (source == "WithRaftClient") akka.WithRaftClient();
                if (source == "HOCON") akka.AddHocon(ClientHocon, HoconAddMode.Prepend);
                akka.WithRaftClientActor<KeyValueMachine>(KeyValueClientActor.Props);
            });
        });
        await host.StartAsync();

        var store = await host.Services.GetRequiredService<IRequiredActor<KeyValueMachine>>().GetAsync();

        Assert.Equal(1, (await store.Ask<KeyVersion>(new Put("a", "1"), Patience.Limit)).Version);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_client_with_small_frames_refuses_a_large_command_and_splits_a_large_answer()
    {
        using var server = Host(services => services.AddRaft(Server));
        await server.StartAsync();
        Akka.Configuration.Config config =
            $"{StockRemoting}{ClientHocon}\nakka.remote.retry-gate-closed-for = 100 ms";
        using var system =
            ActorSystem.Create("shop", config.WithFallback(Systems.ApplicationSystem.Additions));
        var store =
            new KeyValueClient(RaftClient.Start(system, RaftConfiguration.ClientSettings(config, "")));
        await store.PutAsync("a", new string('x', 50_000));

        var entries = await Task.WhenAll(Enumerable.Range(0, 30).Select(_ => store.GetAsync("a")));

        Assert.All(entries, entry => Assert.Equal(50_000, entry!.Value.Length));
        await Assert.ThrowsAsync<CommandNotAppliedException>(
            () => store.PutAsync("b", new string('x', 200_000)));
    }

    public sealed record Note(string Text);

    private sealed class Echo : UntypedActor
    {
        protected override void OnReceive(object message) => Sender.Tell(message);
    }
}
