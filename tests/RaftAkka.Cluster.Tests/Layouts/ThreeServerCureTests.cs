using Akka.Hosting;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Tool.Up;

namespace RaftAkka.Cluster.Tests.Layouts;

/// <summary>Does what a refusal or the manual says, and then recovers the events on three servers.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class ThreeServerCureTests : IAsyncLifetime, IDisposable
{
    private const string ClusterId = "akka.raft-cluster.cluster-id = journal";

    private static readonly string JournalElections =
        $"akka.persistence.journal.raft {{ {Patience.Elections} }}";

    private static readonly string[] Names = ["n1", "n2", "n3"];

    private readonly Site _site = new();
    private readonly Dictionary<string, string> _addresses =
        Names.Zip(FreePorts.Find(3)).ToDictionary(node => node.First, node => $"127.0.0.1:{node.Second}");

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _site.StopAsync();

    public void Dispose() => _site.Dispose();

    [Fact]
    public async Task An_embedded_journal_becomes_a_cluster_of_three()
    {
        await _site.DepositAsync(akka => akka.WithRaftPersistence(_site["n1"]));
        await AssertRefusedAsync(Cluster("n1"), $"move its files and folders into {_site["n1/journal"]}");
        _site.Move("n1", "n1/journal");
        await AssertRefusedAsync(Cluster("n1"), $"set {ClusterId} on every node");

        // Meanwhile another node has started, and has stored the wrong cluster id.
        await _site.StartAsync(Cluster("n2"));
        await Within.Eventually("it has a log", () => File.Exists(_site["n2/journal/00000001.seg"]));
        await _site.StopAsync();
        await AssertRefusedAsync(Cluster("n2", ClusterId), "give this node an empty directory");
        Directory.Delete(_site["n2"], recursive: true);

        await AssertAllRecoverAsync(name => Cluster(name, ClusterId));
    }

    [Fact]
    public async Task Three_servers_of_a_journal_become_a_cluster_and_none_of_them_starts_alone()
    {
        var nodes = await Task.WhenAll(Names.Select(name => _site.StartAsync(Journal(name, "journal"))));
        await nodes[0].WriteAsync(Site.Account, Site.Deposit);
        await Within.Eventually(
            "all have applied", () => Names.All(name => File.Exists(_site[$"{name}/snapshots/last-offset"])));
        await _site.StopAsync();
        await AssertRefusedAsync(Cluster("n2"), $"move its files and folders into {_site["n2/journal"]}");
        Array.ForEach(Names, name => _site.Move(name, $"{name}/journal"));

        await AssertRefusedAsync(akka => akka.WithRaftCluster(_site["n2"]), "Set raft.servers");
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => _site.StartAsync(akka => akka.WithRaftCluster(_site["n1"])));
        Assert.Contains("or the servers of WithRaftCluster", refusal.Message, StringComparison.Ordinal);

        await AssertAllRecoverAsync(name => Cluster(name, ClusterId));
    }

    [Fact]
    public async Task Restored_servers_form_their_cluster_after_the_tool_has_read_the_first()
    {
        await _site.SaveCopiesAsync();
        await Task.WhenAll(Names.Select(name => _site.RestoreAsync(name, id: name)));

        Assert.Equal([Site.Account], await new JournalTool("--data", _site["n1"]).LinesAsync("ids"));

        await AssertAllRecoverAsync(name => Journal(name, "journal-2"));
    }

    private static async Task AssertThreeVoteAsync(RaftClient group) => await Within.Eventually(
        "three vote", () => new RaftAdminClient(group).MembersAsync(),
        found => found.Members.Count(member => member.Role == MemberRole.Voter) == 3);

    private Action<AkkaConfigurationBuilder> Cluster(string name, string hocon = "akka {}") => akka => akka
        .AddHocon(PatientApplication.Elections, HoconAddMode.Prepend)
        .AddHocon(hocon, HoconAddMode.Prepend)
        .WithRaftCluster(_site[name], string.Join(',', _addresses.Values), _addresses[name]);

    private Action<AkkaConfigurationBuilder> Journal(string name, string cluster) =>
        akka => akka.AddHocon(JournalElections, HoconAddMode.Prepend).WithRaftPersistence(journal =>
        {
            journal.DataDirectory = _site[name];
            journal.Cluster = cluster;
            journal.Server = name;
            foreach (var member in _addresses) journal.Members.Add(member);
        });

    private async Task AssertAllRecoverAsync(Func<string, Action<AkkaConfigurationBuilder>> node)
    {
        DiaryApplication[] nodes = await Task.WhenAll(Names.Select(name => _site.StartAsync(node(name))));

        await AssertThreeVoteAsync(nodes[0].Client);
        foreach (var one in nodes) Assert.Equal([Site.Deposit], await one.RecoverAsync(Site.Account));
        Assert.Equal(2L, await nodes[2].WriteAsync(Site.Account, "next"));
    }

    private async Task AssertRefusedAsync(Action<AkkaConfigurationBuilder> configure, string cure)
    {
        var refusal = await Assert.ThrowsAsync<RaftConfigurationException>(() => _site.StartAsync(configure));
        Assert.Contains(cure, refusal.Message, StringComparison.Ordinal);
    }
}
