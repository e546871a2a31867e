using Akka.Actor;
using Akka.Configuration;
using RaftAkka.Client;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Wire;
using RaftAkka.Protocol;
using RaftAkka.Testing;

namespace RaftAkka.Etcd.Tests;

/// <summary>What etcd's passwords do to native clients at a port without TLS.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class NativePortTests : IAsyncLifetime
{
    private readonly EndpointCluster _cluster = new(servers: 2);
    private readonly ActorSystem _system = ActorSystem.Create(
        "outside",
        ConfigurationFactory.ParseString("akka.loglevel = OFF")
            .WithFallback(Patience.Akka).WithFallback(ClientSystem.ConfigOf(listenOn: null, Config.Empty)));

    public Task InitializeAsync() => _cluster.InitializeAsync();

    public Task DisposeAsync() => Task.WhenAll(_system.Terminate(), _cluster.DisposeAsync());

    [Fact]
    public async Task Passwords_close_the_keys_to_outside_clients_also_on_open_connections()
    {
        using var client = Outsider();
        var store = new KeyValueClient(client);
        var first = await _cluster.Connect().PutAsync("k", "public");
        await store.PutAsync("other", "public");
        await using var watch = store.WatchAsync(new WatchQuery("k") { From = first }).GetAsyncEnumerator();
        Assert.True(await watch.MoveNextAsync().AsTask().WaitAsync(Patience.Limit));
        var next = watch.MoveNextAsync().AsTask();

        var root = await _cluster.Connect().EnableAuthAsync();
        await root.PutAsync("k", "secret");

        await Assert.ThrowsAsync<NotPermittedException>(() => next.WaitAsync(Patience.Limit));
        var refusal = await Assert.ThrowsAsync<NotPermittedException>(() => store.GetAsync("k"));
        Assert.Contains("raftakka secret", refusal.Message, StringComparison.Ordinal);
        await Assert.ThrowsAsync<NotPermittedException>(() => store.PutAsync("k", "mine"));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => client.ExecuteAsync(RecordChange.None.Encode()));
        await Assert.ThrowsAsync<NotPermittedException>(
            () => client.BackupAsync(_cluster.NativeAddressOf(0), _cluster.PathOf("backup")));

        await root.Users.AuthDisableAsync(new());
        await store.PutAsync("k", "public again");
    }

    [Fact]
    public async Task Each_endpoint_the_servers_own_clients_and_the_status_go_on()
    {
        await _cluster.Connect().EnableAuthAsync();
        using var client = Outsider();

        await Assert.ThrowsAsync<NotPermittedException>(() => new KeyValueClient(client).PutAsync("k", ""));

        // One of the two is at a follower.
        await (await _cluster.Connect(0).LogInAsync("root")).PutAsync("k");
        await (await _cluster.Connect(1).LogInAsync("root")).PutAsync("k");
        Assert.NotNull(await _cluster.Native.GetAsync("k"));
        var status = await client.StatusAsync(Patience.Limit);
        Assert.All(status.Servers, server => Assert.Empty(server.Status!.Problems));
    }

    [Fact]
    public async Task Passwords_reach_a_snapshot_at_once_so_that_a_restart_begins_with_them()
    {
        await _cluster.Connect().PutAsync("k", "public");
        var earlier = await _cluster.Raft.TakeSnapshotAsync(_cluster.NativeAddressOf(0));

        await _cluster.Connect().EnableAuthAsync();

        await Within.Eventually(
            "each server has a later snapshot", () => _cluster.Raft.StatusAsync(Patience.Limit),
            status => status.Servers.All(server => server.Status?.SnapshotIndex > earlier));
    }

    [Fact]
    public async Task A_machine_around_the_store_cannot_turn_passwords_on_without_TLS()
    {
        var wrapped = new EndpointCluster { Machine = () => new AroundStore() };
        await wrapped.InitializeAsync();

        var refusal = await Record.ExceptionAsync(() => wrapped.Connect().EnableAuthAsync());
        await wrapped.DisposeAsync();

        Assert.Contains("Give all servers a secret", refusal?.Message, StringComparison.Ordinal);
    }

    private RaftClient Outsider() => RaftClient.Start(_system, Patience.ForClient(new()
    {
        Cluster = new(_cluster.Name),
        Seeds = [_cluster.NativeAddressOf(0), _cluster.NativeAddressOf(1)],
    }));

    private sealed class AroundStore : IStateMachine, IFeatureLevels, ILongPolling
    {
        private readonly KeyValueMachine _store = new();

        public byte FeatureLevelMax => ((IFeatureLevels)_store).FeatureLevelMax;

        public byte FeatureLevelOf(ReadOnlySpan<byte> command) => _store.FeatureLevelOf(command);

        public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => _store.BeginPoll(query, wake);

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => _store.Apply(command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _store.Query(query);

        public ISnapshotSource CaptureSnapshot() => _store.CaptureSnapshot();

        public void Restore(Stream snapshot) => _store.Restore(snapshot);
    }
}
