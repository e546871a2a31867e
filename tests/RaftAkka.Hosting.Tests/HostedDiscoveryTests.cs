using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

/// <summary>Each way to start a server or client takes <c>raft.servers</c>.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class HostedDiscoveryTests : HostedApplication
{
    [Fact]
    [Needs(Need.LongRun)]
    public async Task Servers_from_configuration_from_code_and_from_props_form_one_cluster()
    {
        var (second, third) = (FreeAddress(), FreeAddress());
        var servers = $"{Address},{second},{third}";
        var file = PathOf("all.conf");
        await File.WriteAllTextAsync(file, $"raft {{ cluster-id = hosted, servers = \"{servers}\" }}");
        using var configured = Host(
            services => services.AddRaft(options =>
                (options.StateMachine, options.Tune) = (() => new KeyValueMachine(), Patience.ForServer)),
            ("Raft:Cluster", "hosted"), ("Raft:Servers", servers), ("Raft:Address", Address),
            ("Raft:DataDirectory", PathOf("1")));
        using var inCode = Host(services => services.AddPatientAkka("app", akka => akka.WithRaft(options =>
        {
            (options.Cluster, options.Address, options.DataDirectory) = ("hosted", second, PathOf("2"));
            options.Servers.Add(servers);
            options.Tune = Patience.ForServer;
            options.StateMachine = () => new KeyValueMachine();
        })));
        using var client = Host(services => services.AddRaftClient(options => options.ConfigFile = file));
        using var plain = StartWithProps(servers, third);
        await Task.WhenAll(configured.StartAsync(), inCode.StartAsync(), client.StartAsync());
        var admin = new RaftAdminClient(configured.Services.GetRequiredService<RaftClient>());

        Assert.True(await admin.InitAsync(timeout: Patience.Limit));

        var members = await new RaftAdminClient(client.Services.GetRequiredService<RaftClient>())
            .MembersAsync(Patience.Limit);
        Assert.Equal(
            servers.Replace(':', '-').Split(',').Order(),
            members.Members.Select(member => member.Server.Value).Order());
        await Task.WhenAll(configured.StopAsync(), inCode.StopAsync(), client.StopAsync(), plain.Terminate());
    }

    private ActorSystem StartWithProps(string servers, string address)
    {
        var settings = new RaftNodeSettings
        {
            Cluster = new("hosted"),
            Server = default,
            Members = [],
            DataDirectory = PathOf("3"),
            Servers = [servers],
            Address = address,
        };
        Akka.Configuration.Config own = $$"""
            {{Patience.Akka}}
            akka { loglevel = OFF, stdout-loglevel = OFF }
            akka.remote.dot-netty.tcp { hostname = 127.0.0.1, port = {{Addresses.PortOf(address)}} }
            """;
        var system = ActorSystem.Create("raftakka", own.WithFallback(ReferenceConfig.Node));
        system.ActorOf(RaftNode.Props(Patience.ForServer(settings), () => new KeyValueMachine()), "raft");
        return system;
    }
}
