using System.Net;
using System.Net.NetworkInformation;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosting.Systems;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Hosting.Tests;

/// <summary>Groups in one host: on one port, with their clients, and stopped and started alone.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class SharedPortTests : HostedApplication
{
    private static readonly string[] Groups = ["orders", "stock"];

    [Fact]
    public async Task A_journal_a_store_and_their_clients_use_one_actor_system_and_no_connection()
    {
        using var host = Host(services => services.AddPatientAkka("shop", akka => akka
            .AddHocon(ClientHocon("hosted", "raft"), HoconAddMode.Append)
            .WithRaft(Server).WithRaftClient()
            .WithRaftPersistence(journal =>
            {
                (journal.Group, journal.Server, journal.Members["n1"]) = ("journal", "n1", Address);
                journal.DataDirectory = PathOf("n1/journal");
            })));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();
        var another = RaftClient.For(system);

        await new KeyValueClient(system.GetRaftClient()).PutAsync("greeting", "hello", Patience.Limit);
        var existed = await RaftPersistence.Get(system).EraseAsync("nobody");

        Assert.False(existed);
        Assert.Equal("hello", Text(await new KeyValueClient(another).GetAsync("greeting")));
        var shares = HostShare.All.FindAll(share => share.Owner.Application == system);
        Assert.Equal((5, 1), (shares.Count, shares.DistinctBy(share => share.Host).Count()));
        Assert.Empty(ConnectionsToServer());
        await host.StopAsync();
        await system.WhenTerminated;
        await Within.Eventually("the host ends", () => shares[0].Host.System.WhenTerminated.IsCompleted);
    }

    // All three groups are called raft, and the two journals have the same cluster and the same placeholder.
    [Fact]
    public async Task Embedded_journals_keep_their_own_clients_and_take_no_others()
    {
        using var server = Host(services => services.AddRaft(Server));
        await server.StartAsync();
        using var host = Host(services => services.AddPatientAkka("shop", akka => akka
            .AddHocon(ClientHocon("hosted", "raft"), HoconAddMode.Append)
            .WithRaftPersistence(PathOf("one"))
            .WithRaftPersistence(two =>
                (two.DataDirectory, two.Identifier, two.IsDefaultPlugin) = (PathOf("two"), "two", false))));
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        await RaftPersistence.Get(system).GetServer().StopAsync();

        Assert.False(await RaftPersistence.Get(system).EraseAsync("nobody", "akka.persistence.journal.two"));
        await new KeyValueClient(RaftClient.For(system)).PutAsync("greeting", "hello", Patience.Limit);
        await RaftPersistence.Get(system).GetServer().StartAsync();
        Assert.False(await RaftPersistence.Get(system).EraseAsync("nobody"));
        await host.StopAsync();
        await server.StopAsync();
    }

    [Fact]
    public async Task The_clients_of_an_application_without_servers_share_one_actor_system()
    {
        using var servers = TwoGroups("n1", [Address]);
        await servers.StartAsync();
        using var host = Host(services =>
        {
            foreach (var group in Groups)
                services.AddRaftClient(group, options =>
                {
                    options.Cluster = "hosted";
                    options.Seeds.Add(Address);
                });
        });
        await host.StartAsync();

        await Store(host, "orders").PutAsync("key", "1", Patience.Limit);

        Assert.Null(await Store(host, "stock").GetAsync("key", Patience.Limit));
        var clients = host.Services.GetServices<IHostedService>().OfType<HostedClient>();
        Assert.Single(clients.Select(client => client.System).Distinct());
        await host.StopAsync();
        await servers.StopAsync();
    }

    [Fact]
    public async Task The_client_of_another_application_in_the_process_needs_no_connection()
    {
        using var host = Host(services => services.AddRaft(Server));
        await host.StartAsync();
        using var system = ActorSystem.Create("other", ClientHocon("hosted", "raft"));

        await new KeyValueClient(RaftClient.For(system)).PutAsync("greeting", "hello", Patience.Limit);
        await RaftClient.For(system).BackupAsync(Address, PathOf("backup"));

        Assert.Empty(ConnectionsToServer());
        await system.Terminate();
        await host.StopAsync();
    }

    [Fact]
    public async Task Calls_wait_for_a_stopped_group_while_the_other_one_serves()
    {
        using var host = TwoGroups("n1", [Address]);
        await host.StartAsync();
        var server = host.Services.GetRequiredKeyedService<IRaftServer>("orders");
        await Store(host, "orders").PutAsync("before", "1", Patience.Limit);

        await server.StopAsync();
        await server.StopAsync();
        var waiting = Store(host, "orders").PutAsync("meanwhile", "2", Patience.Limit);
        await Store(host, "stock").PutAsync("other", "3", Patience.Limit);
        Assert.False(waiting.IsCompleted);
        Directory.Move(PathOf("n1/orders"), PathOf("aside"));
        using (var alone = Host(services => services.AddRaft(options =>
        {
            // Another server can open the directory, so the stopped one has let go of it.
            Server(options);
            (options.Group, options.Members["n1"]) = ("orders", FreeAddress());
            options.DataDirectory = PathOf("aside");
        })))
        {
            await alone.StartAsync();
            await alone.Services.GetRequiredService<IRaftServer>().StartAsync();
            await alone.StopAsync();
        }

        Directory.Move(PathOf("aside"), PathOf("n1/orders"));
        await server.StartAsync();

        await waiting;
        Assert.Equal("1", Text(await Store(host, "orders").GetAsync("before")));
        await host.StopAsync();
        await Assert.ThrowsAsync<InvalidOperationException>(() => server.StartAsync());
    }

    [Fact]
    public async Task A_group_can_be_stopped_before_its_start_has_ended()
    {
        using var host = Host(services => services.AddRaft(Server));
        await host.StartAsync();
        var server = host.Services.GetRequiredService<IRaftServer>();

        for (var round = 0; round < 20; round++)
        {
            await server.StopAsync();
            _ = server.StartAsync();
        }

        await server.StartAsync();
        var store = new KeyValueClient(host.Services.GetRequiredService<IRaftClient>());
        Assert.Equal(1, (await store.PutAsync("key", "1", Patience.Limit)).ModRevision);
        await host.StopAsync();
    }

    // Each server in turn is needed for a majority right after its new start.
    [Fact]
    public async Task The_other_servers_reach_a_group_that_has_started_again()
    {
        string[] addresses = [Address, FreeAddress(), FreeAddress()];
        var hosts = addresses.Select((_, at) => TwoGroups($"n{at + 1}", addresses)).ToArray();
        foreach (var host in hosts) await host.StartAsync();
        await Store(hosts[0], "stock").PutAsync("first", "founds the cluster", Patience.Limit);

        foreach (var (at, host) in hosts.Index())
        {
            var server = host.Services.GetRequiredKeyedService<IRaftServer>("stock");
            await server.StopAsync();
            await Store(host, "stock").PutAsync($"without {at}", "1", Patience.Limit);
            await Store(host, "orders").PutAsync($"beside {at}", "1", Patience.Limit);
            await server.StartAsync();
        }

        Assert.Equal("1", Text(await Store(hosts[0], "stock").GetAsync("without 0")));
        Assert.Null(await Store(hosts[0], "orders").GetAsync("without 0"));
        foreach (var host in hosts) await host.StopAsync();
        foreach (var host in hosts) host.Dispose();
    }

    [Fact]
    public async Task A_group_comes_back_to_a_host_that_another_application_has_kept()
    {
        using var staying = Host(services => services.AddRaft(Server));
        await staying.StartAsync();

        foreach (var before in (string?[])[null, "kept"])
        {
            using var coming = TwoGroups("n1", [Address]);
            await coming.StartAsync();
            var entry = await Store(coming, "orders").GetAsync("key", Patience.Limit);
            await Store(coming, "orders").PutAsync("key", "kept", Patience.Limit);
            await coming.StopAsync();
            Assert.Equal(before, entry is null ? null : Text(entry));
        }

        await staying.StopAsync();
    }

    [Theory]
    [InlineData("raft", "other", "", "need different names")]
    [InlineData("stock", "n1", "", "has the same data directory")]
    [InlineData("stock", "other", "akka.remote.dot-netty.tcp.connections-max = 9", "differs in akka.remote.")]
    [InlineData("stock", "other", "raft.listen = \"127.0.0.2:1\"", "differs in raft.listen")]
    public async Task A_group_that_does_not_fit_is_refused_and_the_first_one_serves(
        string group, string directory, string hocon, string error)
    {
        await File.WriteAllTextAsync(PathOf("second.conf"), $"raft.group = {group}\n{hocon}");
        using var first = Host(services => services.AddRaft(Server));
        await first.StartAsync();
        using var second = Host(services => services.AddRaft(options =>
        {
            Server(options);
            (options.DataDirectory, options.ConfigFile) = (PathOf(directory), PathOf("second.conf"));
        }));

        var refused = await Assert.ThrowsAsync<InvalidOperationException>(() => second.StartAsync());

        Assert.Contains(error, refused.Message, StringComparison.Ordinal);
        var store = new KeyValueClient(first.Services.GetRequiredService<IRaftClient>());
        await store.PutAsync("still", "serves", Patience.Limit);
        await first.StopAsync();
    }

    private static KeyValueClient Store(IHost host, string group) =>
        new(host.Services.GetRequiredKeyedService<IRaftClient>(group));

    private string ClientHocon(string cluster, string group) =>
        PatientHosting.Hocon
        + $"raft {{ cluster-id = {cluster}, group = {group}, client.seeds = [\"{Address}\"] }}";

    private IEnumerable<TcpConnectionInformation> ConnectionsToServer() =>
        IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpConnections().Where(connection =>
            connection.State == TcpState.Established
            && connection.LocalEndPoint.Port == IPEndPoint.Parse(Address).Port);

    private IHost TwoGroups(string server, string[] addresses) => Host(services =>
    {
        foreach (var group in Groups)
            services.AddRaft(group, options =>
            {
                Server(options);
                (options.Server, options.DataDirectory) = (server, PathOf($"{server}/{group}"));
                foreach (var (at, address) in addresses.Index()) options.Members[$"n{at + 1}"] = address;
            });
    });
}
