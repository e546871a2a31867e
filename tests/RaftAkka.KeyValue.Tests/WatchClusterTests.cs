using Manual;
using RaftAkka.Settings;
using RaftAkka.TestKit;

namespace RaftAkka.KeyValue.Tests;

/// <summary>Watches of a cluster, whose servers fail.</summary>
[Needs(Need.RealTime)]
public sealed class WatchClusterTests
{
    private const int Watchers = 6;

    [Fact]
    public async Task A_watch_misses_and_repeats_nothing_when_leaders_die_and_followers_install_snapshots()
    {
        await using var cluster = await RaftTestCluster.StartAsync(
            () => new RestoredMachine(),
            new RaftTestOptions
            {
                Tune = settings => settings with { SnapshotEveryEntries = 10, SnapshotKeepEntries = 0 },
                TuneClient = settings => Patience.ForClient(settings) with { ReadFrom = ReadFrom.Any },
            });
        var store = new KeyValueClient(cluster.Client);
        var watchers = Enumerable.Range(0, Watchers).Select(_ => ReadUntilEnd(store)).ToList();
        await Put(store, 1, 30);

        // Clients still reach the follower, and some of them wait there. It misses more than a snapshot has, so it gets one.
        await cluster.WaitForReplicationAsync(Patience.Limit);
        var leader = await cluster.WaitForLeaderAsync(Patience.Limit);
        var follower = cluster.Servers.First(server => server != leader);
        cluster.Partition(follower);
        await Put(store, 31, 330);
        cluster.Heal();
        await cluster.WaitForReplicationAsync(Patience.Limit);
        Assert.True(follower.Read(machine => machine.Restores) > 0, "no snapshot was installed");

        leader = await cluster.WaitForLeaderAsync(Patience.Limit);
        leader.Kill();
        await Put(store, 331, 360);
        leader.Start();
        await store.PutAsync("end", "");

        Assert.All(await Task.WhenAll(watchers), seen => Assert.Equal(Enumerable.Range(1, 360), seen));
    }

    [Fact]
    public async Task A_copy_follows_the_configuration()
    {
        await using var cluster = await RaftTestCluster.StartAsync(() => new KeyValueMachine(), PatientCluster.OfOne);
        var store = new KeyValueClient(cluster.Client);
        await store.PutAsync("config/colour", "blue");
        var configuration = new LiveConfiguration(store);
        using var stop = new CancellationTokenSource();

        var following = configuration.FollowAsync(stop.Token);
        await cluster.WaitUntilAsync(() => configuration.Current.GetValueOrDefault("config/colour") == "blue", Patience.Limit);
        await store.PutAsync("config/colour", "green");
        await cluster.WaitUntilAsync(() => configuration.Current.GetValueOrDefault("config/colour") == "green", Patience.Limit);
        await store.DeleteAsync("config/colour");
        await cluster.WaitUntilAsync(() => configuration.Current.IsEmpty, Patience.Limit);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => following);
    }

    /// <summary>A store that counts the snapshots from which it continued.</summary>
    private sealed class RestoredMachine : IStateMachine, ILongPolling
    {
        private readonly KeyValueMachine _store = new();

        public int Restores { get; private set; }

        public ReadOnlyMemory<byte> Apply(in CommittedCommand command) => _store.Apply(command);

        public ReadOnlyMemory<byte> Query(ReadOnlyMemory<byte> query) => _store.Query(query);

        public ILongPoll? BeginPoll(ReadOnlyMemory<byte> query, Action wake) => _store.BeginPoll(query, wake);

        public ISnapshotSource CaptureSnapshot() => _store.CaptureSnapshot();

        public void Restore(Stream snapshot)
        {
            Restores++;
            _store.Restore(snapshot);
        }
    }

    private static async Task<List<int>> ReadUntilEnd(KeyValueClient store)
    {
        var seen = new List<int>();
        await foreach (var change in store.WatchAsync(KeyRange.All, from: 1))
        {
            if (change.KeyText == "end") break;
            seen.Add(int.Parse(change.ValueText));
        }

        return seen;
    }

    private static async Task Put(KeyValueClient store, int first, int last)
    {
        for (var value = first; value <= last; value++) await store.PutAsync($"key{value % 7}", $"{value}");
    }
}
