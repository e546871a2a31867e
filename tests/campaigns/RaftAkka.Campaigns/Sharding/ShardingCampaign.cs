using System.Diagnostics;
using Akka.Configuration;
using Akka.Persistence.Query;
using Akka.Streams;
using RaftAkka.Campaigns.Load;
using RaftAkka.Client;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using static RaftAkka.Campaigns.Sharding.ShardingCluster;

namespace RaftAkka.Campaigns.Sharding;

/// <summary>
/// Akka.Cluster.Sharding with remembered entities under kills and partitions. One live query runs throughout.
/// At the end all nodes are killed, and the entities must return by themselves with every acknowledged event.
/// </summary>
internal sealed class ShardingCampaign(
    ShardingCluster cluster, WordHistory history, RaftClient client, int seed)
{
    private const int EventsBetweenFaults = 400;

    private readonly Random _random = new(seed);

    private enum Fault
    {
        KillLeader,
        KillFollower,
        KillAll,
        IsolateLeaderBriefly,
        IsolateLeader,
        IsolateFollower,
        CutOneLink,
        CutClientsFromLeader,
        CutClientsUntilTheyGiveUp,
    }

    public static async Task<int> RunAsync(TimeSpan duration, int seed)
    {
        var (directory, history) =
            (Directory.CreateTempSubdirectory("raftakka-sharding-"), new WordHistory());
        Console.WriteLine($"Logs and data stay in {directory} if the campaign fails.");
        using (var cluster = new ShardingCluster(directory.FullName, history))
        {
            await cluster.HealAsync();

            // The nodes have Akka.Remote, whose serializer then writes the words.
            await using var reader = Application.OnRaft(cluster.Seeds, ConfigurationFactory.FromResource(
                "Akka.Remote.Configuration.Remote.conf", typeof(Akka.Remote.RemoteSettings).Assembly));
            var projection = reader.System.ReadJournalFor<RaftReadJournal>(RaftReadJournal.Identifier)
                .EventsByTag(Entity.Tag, Offset.NoOffset())
                .RunForeach(history.Project, reader.System.Materializer());
            var campaign = new ShardingCampaign(cluster, history, reader.Raft, seed);

            // The projection only ends if it fails.
            await await Task.WhenAny(projection, campaign.RunAsync(duration));
            Console.WriteLine(
                $"{history.Acknowledged:N0} acknowledged and {history.Projected:N0} projected events of "
                + $"{history.States.Count} entities; Akka has downed {cluster.Downed} nodes; "
                + $"the journal is in {(await reader.Raft.StatusAsync()).Term}");
        }

        var broken = history.Judge().Take(20).ToList();
        if (history.States.Count != Entity.Names.Count) broken.Add("the projection has ended early");
        Console.WriteLine(broken is [] ? "passed" : $"failed:\n{string.Join('\n', broken)}");
        if (broken is []) directory.Delete(recursive: true);
        return broken is [] ? 0 : 1;
    }

    private async Task RunAsync(TimeSpan duration)
    {
        var (clock, faults) = (Stopwatch.StartNew(), new List<Fault>());
        await ProgressAsync();
        while (clock.Elapsed < duration)
        {
            // Each kind comes once before any comes again.
            var kinds = Enum.GetValues<Fault>();
            _random.Shuffle(kinds);
            foreach (var fault in kinds.TakeWhile(_ => clock.Elapsed < duration))
            {
                Console.WriteLine($"{DateTime.Now:HH:mm:ss} {fault} after {history.Acknowledged:N0} events");
                faults.Add(fault);
                await CauseAsync(fault);
                await cluster.HealAsync();
                await ProgressAsync();
            }
        }

        Console.WriteLine($"{faults.Count} faults: {string.Join(", ", faults.CountBy(fault => fault))}");
        await RecoverAsync();
    }

    private Task ProgressAsync()
    {
        var goal = history.Acknowledged + EventsBetweenFaults;
        return Within.Eventually(
            "the entities store events", () => history.Acknowledged >= goal, TimeSpan.FromMinutes(2));
    }

    private async Task CauseAsync(Fault fault)
    {
        var status = await Within.Eventually("a leader", () => client.StatusAsync(), seen => seen.HasQuorum);
        var leader = All.Single(node => $"{status.Leader}" == $"n{node}");
        var follower = (leader + _random.Next(1, All.Length)) % All.Length;

        // Akka downs a node after the long time, and not after the short one.
        TimeSpan brief = TimeSpan.FromSeconds(2.5), lasting = TimeSpan.FromSeconds(14);
        await (fault switch
        {
            Fault.KillLeader => KillAsync(leader),
            Fault.KillFollower => KillAsync(follower),
            Fault.KillAll => KillAsync(All),
            Fault.IsolateLeaderBriefly => cluster.CutAsync(leader, All.Except([leader]), brief),
            Fault.IsolateLeader => cluster.CutAsync(leader, All.Except([leader]), lasting),
            Fault.IsolateFollower => cluster.CutAsync(follower, All.Except([follower]), lasting),
            Fault.CutClientsFromLeader => cluster.CutClientsAsync([leader], brief),
            Fault.CutClientsUntilTheyGiveUp => cluster.CutClientsAsync(All, TimeSpan.FromSeconds(28)),
            _ => cluster.CutAsync(leader, [follower], brief),
        });
    }

    private Task KillAsync(params int[] nodes)
    {
        cluster.Kill(nodes);
        return Task.Delay(TimeSpan.FromSeconds(_random.Next(nodes.Length == 1 ? 12 : 2)));
    }

    private async Task RecoverAsync()
    {
        cluster.Kill(All);
        cluster.Writes = false;
        history.Recovered.Clear();
        await cluster.HealAsync();
        await Within.Eventually(
            "the remembered entities start without a message",
            () => history.Recovered.Count == Entity.Names.Count);

        cluster.AskForStates();
        await Within.Eventually("all entities answer", () => history.States.Count == Entity.Names.Count);
        await Within.Eventually(
            "the projection has all events",
            () => history.Projected >= history.States.Values.Sum(words => words.Length));
    }
}
