using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests;

/// <summary>An application starts <see cref="RaftNode"/> in an actor system that it has made.</summary>
[Needs(Need.RealTime)]
public sealed class NodeFitTests : PatientTestKit
{
    private static readonly ServerId Ann = new("ann");

    [Fact]
    public void Without_the_defaults_the_node_fails_and_names_all_that_is_missing()
    {
        using var folder = new TempFolder();
        Sys.EventStream.Subscribe(TestActor, typeof(RaftNodeFailed));

        var node = Watch(Sys.ActorOf(PropsOf(folder), "node"));

        var refusal = Assert.IsType<RaftConfigurationException>(ExpectMsg<RaftNodeFailed>().Cause);
        Assert.All(
            ["raft.log-dispatcher", "ReferenceConfig", "provider", "bindings", "/user/raft", "server-system"],
            missing => Assert.Contains(missing, refusal.Message, StringComparison.Ordinal));
        ExpectTerminated(node);
        Assert.False(Directory.Exists(folder["data"]));
    }

    [Fact]
    public void A_node_that_only_its_own_process_can_reach_warns_and_runs()
    {
        using var folder = new TempFolder();
        using var system = ActorSystem.Create("shop", ReferenceConfig.Default.WithFallback(Patience.Akka));
        system.EventStream.Subscribe(TestActor, typeof(Warning));
        system.EventStream.Subscribe(TestActor, typeof(RaftNodeReady));

        system.ActorOf(PropsOf(folder), "node");

        Assert.Matches("provider is not remote.*127.0.0.1:1", $"{ExpectMsg<Warning>().Message}");
        Assert.Matches("is /user/node, but .* /user/raft", $"{ExpectMsg<Warning>().Message}");
        Assert.Matches("named 'shop', but .* 'raftakka'", $"{ExpectMsg<Warning>().Message}");
        FishForMessage(seen => seen is RaftNodeReady);
        Shutdown(system, Patience.Limit);
    }

    [Fact]
    [Needs(Need.Sockets)]
    public async Task A_system_that_follows_the_advice_fits_the_server_at_its_address()
    {
        var config = ConfigurationFactory.ParseString("""
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            raft.client.server-system = shop
            """);
        using var system = (ExtendedActorSystem)ActorSystem.Create(
            "shop", config.WithFallback(Patience.Akka).WithFallback(ReferenceConfig.Node));
        var path = system.Guardian.Path / "raft";

        var here = new NodeFit(system, path, SettingsAt(system.Provider.DefaultAddress.Port!.Value, "data"));
        var elsewhere = new NodeFit(system, path, SettingsAt(1, "data"));

        Assert.Null(here.Refusal());
        Assert.Empty(here.Obstacles());
        Assert.Matches("no message that is sent to 127.0.0.1:1", Assert.Single(elsewhere.Obstacles()));
        await system.Terminate();
    }

    private static Props PropsOf(TempFolder folder) =>
        RaftNode.Props(SettingsAt(1, folder["data"]), () => new KeyValueMachine());

    private static RaftNodeSettings SettingsAt(int port, string directory) => new()
    {
        Cluster = new ClusterId("test"),
        Server = Ann,
        Members = [new MemberAddress(Ann, $"127.0.0.1:{port}")],
        DataDirectory = directory,
    };
}
