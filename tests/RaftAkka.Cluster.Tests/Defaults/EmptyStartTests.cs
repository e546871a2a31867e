using Akka.Actor;
using RaftAkka.Client;
using RaftAkka.Persistence;
using RaftAkka.Settings;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Defaults;

/// <summary>Each way of hosting in production, on an empty directory and beyond loopback.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes | Need.Machine)]
public sealed class EmptyStartTests
{
    private const string Waits = "waits, until init founds its cluster", Founds = "founds its cluster";

    [SkippableFact]
    public Task No_way_of_hosting_founds_a_cluster_unless_it_is_told_to() =>
        OwnNetwork.RunAsync(StartEachWayAsync);

    private static async Task StartEachWayAsync()
    {
        using var operators =
            ActorSystem.Create("operator", "akka { loglevel = OFF, stdout-loglevel = OFF }");
        var starts =
            from way in Ways.All
            where way.Serves && way.Name is not ("WithRaftCluster as a client" or "AddEtcdEndpoint")
            from hasPermit in (bool[])[false, true]
            let hocon = hasPermit ? $"{way.OptOut}\n{way.Path}.{Permit.Hocon}" : way.OptOut
            select (way, hocon, expected: hasPermit ? Founds : Waits);

        // The waits for an existing cluster overlap, because each start has an address of its own.
        var outcomes = await Task.WhenAll(starts.Select(async (start, number) =>
        {
            await using var site = new Site(port: 5000 + number) { Hocon = start.hocon };
            await start.way.StartAsync(site);
            return (start.way.Name, start.expected, actual: await OutcomeAsync(operators, start.way, site));
        }));

        Assert.All(outcomes, outcome => Assert.Equal(outcome.expected, outcome.actual));
        await using var lone = new Site();
        await Assert.ThrowsAsync<RaftConfigurationException>(
            () => Ways.Named("WithRaftCluster alone").StartAsync(lone));
    }

    private static async Task<string> OutcomeAsync(ActorSystem operators, Way way, Site site)
    {
        var cluster = way.Path == RaftPersistence.JournalPluginId ? "journal" : "shop";
        var system = way.Name == "WithRaftInSharedSystem" ? "shop" : "raftakka";
        await using var client = RaftClient.StartBeside(operators, $$"""
            raft { cluster-id = {{cluster}}, servers = "{{site.Address}}", client.server-system = {{system}} }
            """);
        var advice = $" init --cluster {cluster} --seed {site.Address}'";
        var status = await Within.Eventually(
            $"{way.Name} has a leader, or advises init", () => client.StatusAsync(),
            seen => seen.Leader is not null || seen.Servers.SelectMany(one => one.Status?.Problems ?? [])
                .Any(text => text.Contains(advice, StringComparison.Ordinal)));
        if (status.Leader is not null) return Founds;

        var isNew = await new RaftAdminClient(client).InitAsync(timeout: Patience.Limit);
        return isNew ? Waits : "founds it late";
    }
}
