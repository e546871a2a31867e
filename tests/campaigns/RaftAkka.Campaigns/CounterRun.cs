using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Campaigns.Links;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns;

/// <summary>The counters of the service in <c>tests/campaigns/wallets</c> under faults.</summary>
internal static class CounterRun
{
    private const string Unconfirmed = "unconfirmed";
    private const string OnlyActors = "actors";
    private const string Timed = "timed";
    private const string Secret = "secret";

    private static readonly Dictionary<string, PlannedFault> Faults = (
        from fault in Enum.GetValues<CounterFault>()
        from role in (VictimRole?[])[null, VictimRole.Follower, VictimRole.Leader]
        select new PlannedFault(fault, role)).ToDictionary(planned => $"{planned}");

    /// <summary>The victim's role in the journal's group.</summary>
    private enum VictimRole { Follower, Leader }

    public static bool Accepts(string[] words) =>
        words.Except([Unconfirmed, OnlyActors, Timed, Secret]).ToList() is [_, ..] faults
        && faults.All(word => Faults.ContainsKey(word) || CountIn(word) > 0);

    public static Task<int> RunAsync(int seed, string[] words) =>
        NodeNetwork.RunAsync(DeploySetup.Servers, network => RunAsync(network, seed, words));

    private static async Task<int> RunAsync(NodeNetwork network, int seed, string[] words)
    {
        var random = new Random(seed);
        var faults = words.SelectMany(word => FaultsOf(word, random)).ToList();
        var setup = SetUp(network, DeploySetup.Servers, seed);
        var hasAggregates = !words.Contains(OnlyActors);
        setup = hasAggregates ? setup.AsTemplate() : setup.WithTemplateRuntime();
        if (words.Contains(Secret)) setup = setup.WithSecret();
        await using var campaign =
            new CounterCampaign(setup, network, !words.Contains(Unconfirmed), hasAggregates);
        using var leaders = new GroupLeaders(setup, NodeNetwork.OwnHost);
        var verdicts = new List<CounterVerdict[]>();
        try
        {
            await campaign.StartAsync();
            foreach (var (fault, role) in faults)
            {
                var ofFault = await campaign.RunAsync(
                    verdicts.Count + 1, fault, new Random(random.Next()),
                    prepare: victim => PlaceLeaderAsync(leaders, victim, role));
                verdicts.Add(words.Contains(Timed) ? [.. ofFault.Select(one => one.JudgeWaits())] : ofFault);
                foreach (var verdict in verdicts[^1]) Console.WriteLine(verdict.DescribeWithCost());
            }
        }
        catch (TimeoutException e)
        {
            Console.WriteLine(e.Message);
        }

        var groups =
            from run in faults.Zip(verdicts)
            from verdict in run.Second
            orderby verdict.Fault, run.First.Role, verdict.Kind
            group verdict by (run.First, verdict.Kind);
        foreach (var same in groups)
            Console.WriteLine($"{same.Count()} x {same.Key}: {CounterVerdict.Sum([.. same])}");

        var passed = verdicts.Count(ofFault => ofFault.All(verdict => verdict.HasPassed));
        Console.WriteLine($"{passed} of {faults.Count} faults passed");
        return passed == faults.Count ? 0 : 1;
    }

    public static DeploySetup SetUp(NodeNetwork network, int copies, int seed)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-counters-").FullName;
        Console.WriteLine($"seed {seed}; the copies' logs, failures.log and the histories stay in {folder}");
        return new DeploySetup(folder, DeploySetup.OnNetwork(network, copies));
    }

    private static async Task PlaceLeaderAsync(GroupLeaders leaders, int victim, VictimRole? role)
    {
        if (role is null) return;

        var leader = role == VictimRole.Leader ? victim : (victim + 1) % DeploySetup.Servers;
        await leaders.MoveAsync(GroupLeaders.Journal, leader);
        Console.WriteLine($"{DeployClock.Show(DeployClock.Now)} copy {leader} leads the journal");
    }

    private static int CountIn(string word) => int.TryParse(word, out var count) ? count : 0;

    // A number stands for equally many faults of each kind, half of them at the leader.
    private static PlannedFault[] FaultsOf(string word, Random random)
    {
        if (Faults.TryGetValue(word, out var named)) return [named];

        var kinds = Enum.GetValues<CounterFault>();
        var faults = Enumerable.Range(0, CountIn(word))
            .Select(at => new PlannedFault(kinds[at % kinds.Length], (VictimRole)(at / kinds.Length % 2)))
            .ToArray();
        random.Shuffle(faults);
        return faults;
    }

    /// <summary>Without a role, the leader stays where it is.</summary>
    private sealed record PlannedFault(CounterFault Fault, VictimRole? Role)
    {
        public override string ToString() =>
            (Role is null ? $"{Fault}" : $"{Fault}:{Role}").ToLowerInvariant();
    }
}
