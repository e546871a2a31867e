using Akka.Actor;
using Akka.Cluster.Hosting;
using RaftAkka.Cluster.Formation;
using RaftAkka.Cluster.Groups;
using RaftAkka.Coordination;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Guarantees;

/// <summary>A node that is alone, with embedded servers.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class DevelopmentTests : IDisposable
{
    private const int ThreeHours = 3 * 3600;
    private const string Prefix = "akka/leases/";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Its_leases_outlast_a_breakpoint_and_each_has_its_mark()
    {
        await using var alone = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path).WithRaftDiscovery()
                .WithSingleton<Echo>("single", Echo.Props),
            hasDefaultLimits: true);
        await alone.Actor<Echo>().Ask("a", Patience.Limit);
        var store = StoreOf(alone);
        var announcements = store.ListAsync($"{Prefix}#discovery/");
        await Within.Eventually("it is announced", () => announcements.AnyAsync().AsTask(), seen => seen);

        var leases = await store.ListLeasesPageAsync();
        var marked = await store.ListAsync($"{Prefix}#place/{LoneLeases.Place}/")
            .Select(mark => mark.Lease).ToHashSetAsync();

        Assert.Equal(3, leases.Count);   // The membership, the announcement and the singleton.
        Assert.Equal(marked, leases.Select(lease => lease.Id).ToHashSet());
        Assert.All(leases, lease => Assert.True(lease.TimeToLive > TimeSpan.FromHours(1)));
        var journal = alone.System.Settings.Config.GetConfig(RaftPersistence.JournalPluginId);
        Assert.All(
            (string[])["client.timeout", "circuit-breaker.call-timeout", "recovery-event-timeout"],
            key => Assert.True(journal.GetTimeSpan(key) >= TimeSpan.FromHours(1)));
    }

    [Theory]
    [InlineData(ThreeHours, true), InlineData(ThreeHours + 1, false)]   // As 0.4.0 left it.
    public async Task What_a_killed_one_leaves_does_not_hold_up_the_cluster_that_it_grows_to(
        int seconds, bool isMarked)
    {
        await using (var alone = await HostedNode.StartAsync(akka => akka.WithRaftCluster(_folder.Path)))
        {
            await Within.Eventually("it begins a cluster", () => RaftFormation.Get(alone.System).IsMember);
            var store = StoreOf(alone).WithLeasePrefix(Prefix);
            var left = await store.GrantLeaseAsync(TimeSpan.FromSeconds(seconds));
            await store.PutAsync($"{Prefix}#cluster/shop/members/akka.tcp://shop@127.0.0.1:1#1", "2", left);
            var marks = new Succession(store, Prefix, isMarked ? LoneLeases.Place : null);
            await store.TransactAsync(new() { Then = marks.Mark(left) });
        }

        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var listed = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path, address, address), "Production");

        await Within.Eventually("it begins a cluster", () => RaftFormation.Get(listed.System).IsMember);
        Assert.All(
            await StoreOf(listed).ListLeasesPageAsync(),
            lease => Assert.Equal(TimeSpan.FromSeconds(10), lease.TimeToLive));
    }

    [Theory]
    [InlineData(ThreeHours), InlineData(ThreeHours + 1)]
    public async Task A_listed_server_revokes_no_lease_of_the_application_for_its_length(int seconds)
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        await using var listed =
            await HostedNode.StartAsync(akka => akka.WithRaftCluster(_folder.Path, address, address));
        await Within.Eventually("it begins a cluster", () => RaftFormation.Get(listed.System).IsMember);
        var store = RaftLeases.Get(listed.System).Store;
        var own = await store.Client.GrantLeaseAsync(TimeSpan.FromSeconds(seconds));

        await LoneLeases.RevokeAsync(store);

        Assert.NotNull(await store.Client.GetLeaseAsync(own));
    }

    [Theory, InlineData("Production"), InlineData("Staging")]
    public async Task It_does_not_start_outside_development(string environment)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(
            () => HostedNode.StartAsync(akka => akka.WithRaftCluster(_folder["data"]), environment));

        Assert.Contains($"the environment is {environment}", refusal.Message, StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    [Fact]
    public async Task It_starts_in_the_test_kit_even_if_that_is_added_afterwards()
    {
        await using var node = await HostedNode.StartAsync(
            akka => akka.WithRaftCluster(_folder.Path).WithExtension<JournalTestKitProvider>(), "Production");

        Assert.True(RaftCluster.Get(node.System).IsEmbedded);
    }

    private static KeyValueClient StoreOf(HostedNode node) => new(RaftCluster.Get(node.System).StoreClient);
}
