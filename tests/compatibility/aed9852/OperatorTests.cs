namespace Shop;

// Inside the namespace, these imports take precedence over all global ones.
using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using Akka.Configuration;
using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka;
using RaftAkka.Client;
using RaftAkka.Hosting;
using RaftAkka.KeyValue;
using RaftAkka.Protocol;
using Xunit;

/// <summary>Settings, key-value types and administration, by the names of release aed9852.</summary>
public sealed class OperatorTests : IAsyncLifetime
{
    private static readonly ServerId N1 = new("n1");

    private readonly string _folder = Directory.CreateTempSubdirectory("raftakka-shop-").FullName;
    private readonly string _address = FreeAddress();
    private readonly RaftClientSettings _client;
    private readonly IHost _host;

    public OperatorTests()
    {
        var server = new RaftNodeSettings
        {
            Cluster = new ClusterId("shop"),
            Group = new GroupName("orders"),
            Server = N1,
            Members = [new MemberAddress(N1, _address)],
            DataDirectory = Path.Combine(_folder, "n1"),
            Reads = ReadMode.Lease,
        };
        _client = new RaftClientSettings
        {
            Cluster = server.Cluster,
            Group = server.Group,
            Seeds = [_address],
            ServerSystem = "shop",
            ReadFrom = ReadFrom.Any,
        };
        const string dispatchers = """
            raft.machine-dispatcher.type = "RaftAkka.Dispatch.HandOnDispatcherConfigurator, RaftAkka"
            raft.machine-dispatcher.last = on
            raft.log-dispatcher.type = "RaftAkka.Dispatch.OwnThreadDispatcherConfigurator, RaftAkka"
            """;
        var builder = Host.CreateApplicationBuilder();
        builder.Services
            .AddAkka("shop", akka => akka.AddHocon(dispatchers, HoconAddMode.Prepend)
                .WithRaft(server, () => new KeyValueMachine()).WithRaftClient(_client))
            .AddRaftClient().AddSingleton<KeyValueClient>().AddSingleton<RaftAdminClient>();
        _host = builder.Build();
    }

    public Task InitializeAsync() => _host.StartAsync();

    public async Task DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_client_in_a_plain_actor_system_uses_the_store()
    {
        var config = ConfigurationFactory.ParseString("""
            akka.actor.provider = remote
            akka.remote.dot-netty.tcp { hostname = "127.0.0.1", port = 0 }
            """);
        using var system = ActorSystem.Create("till", config.WithFallback(ReferenceConfig.Default));
        await using var client = RaftClient.Start(system, _client);
        var store = new KeyValueClient(client);

        KeyVersion first = await store.PutAsync("k", new string('v', KeyValueLimits.ValueBytesMax));
        CompareAndSwapResult swap = await store.CompareAndSwapAsync("k", first.ModRevision, "small");
        KeyValuePage page = await store.ListPageAsync("k");
        KeyValueEntry listed = await store.ListAsync("k").SingleAsync();
        DeleteResult deletion = await store.DeleteAsync("k");

        Assert.True(swap.Swapped && deletion.Deleted);
        Assert.Equal(("small", "small"), (page.Entries[0].ValueText, listed.ValueText));
    }

    [Fact]
    public async Task An_operator_changes_the_members_and_takes_a_backup()
    {
        var client = _host.Services.GetRequiredService<RaftClient>();
        var admin = _host.Services.GetRequiredService<RaftAdminClient>();
        var replica = new Member(new ServerId("n2"), FreeAddress(), MemberRole.Replica);
        await _host.Services.GetRequiredService<KeyValueClient>().PutAsync("k", "v");

        await admin.ChangeAsync([new MemberChange.Add(replica)]);
        await Assert.ThrowsAsync<NotHandedOverException>(() => admin.TransferAsync(replica.Id));
        var members = await admin.RemoveAsync(replica.Id);
        var file = Path.Combine(_folder, "backup");
        var backup = await client.BackupAsync(_address, file, patience: TimeSpan.FromSeconds(30));
        ServerStatus? status = (await client.StatusAsync()).Servers[0].Status;

        Assert.Equal([replica.Id], members.Retired);
        Assert.Equal(new FileInfo(file).Length, backup.Bytes);
        Assert.Equal(ServerRole.Leader, status!.Role);
        Assert.Equal(replica.Id, Configuration.Of([new Member(N1, _address)], members.Retired).Retired[0]);
    }

    private static string FreeAddress()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return $"{listener.LocalEndpoint}";
    }
}
