using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns;

/// <summary>The counters of the service in <c>tests/wallets</c> under faults.</summary>
internal static class CounterRun
{
    private const string Unconfirmed = "unconfirmed";
    private const string OnlyEntities = "entities";

    private static readonly Dictionary<string, CounterFault> Faults =
        Enum.GetValues<CounterFault>().ToDictionary(fault => $"{fault}".ToLowerInvariant());

    public static bool Accepts(string[] words) =>
        words.Except([Unconfirmed, OnlyEntities]).ToList() is [_, ..] faults
        && faults.All(word => Faults.ContainsKey(word) || CountIn(word) > 0);

    public static Task<int> RunAsync(int seed, string[] words) =>
        NodeNetwork.RunAsync(DeploySetup.Servers, network => RunAsync(network, seed, words));

    private static async Task<int> RunAsync(NodeNetwork network, int seed, string[] words)
    {
        var random = new Random(seed);
        var faults = words.SelectMany(word => FaultsOf(word, random)).ToList();
        var setup = SetUp(network, DeploySetup.Servers, seed);
        await using var campaign = new CounterCampaign(
            setup, network, !words.Contains(Unconfirmed), hasAggregates: !words.Contains(OnlyEntities));
        var verdicts = new List<CounterVerdict[]>();
        try
        {
            await campaign.StartAsync();
            foreach (var fault in faults)
            {
                verdicts.Add(await campaign.RunAsync(verdicts.Count + 1, fault, new Random(random.Next())));
                foreach (var verdict in verdicts[^1]) Console.WriteLine(verdict);
            }
        }
        catch (TimeoutException e)
        {
            Console.WriteLine(e.Message);
        }

        foreach (var same in verdicts.SelectMany(ofFault => ofFault).GroupBy(one => (one.Fault, one.Kind)))
            Console.WriteLine($"{same.Count()} x {same.Key}: {CounterVerdict.Count([.. same])}");

        var passed = verdicts.Count(ofFault => ofFault.All(verdict => verdict.HasPassed));
        Console.WriteLine($"{passed} of {faults.Count} faults passed");
        return passed == faults.Count ? 0 : 1;
    }

    public static DeploySetup SetUp(NodeNetwork network, int copies, int seed)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-counters-").FullName;
        Console.WriteLine($"seed {seed}; the copies' logs, failures.log and the histories stay in {folder}");
        return new DeploySetup(folder, DeploySetup.OnNetwork(network, copies)).WithTemplateRuntime();
    }

    private static int CountIn(string word) => int.TryParse(word, out var count) ? count : 0;

    // A number stands for equally many faults of each kind.
    private static CounterFault[] FaultsOf(string word, Random random)
    {
        if (Faults.TryGetValue(word, out var named)) return [named];

        var kinds = Enum.GetValues<CounterFault>();
        var faults = Enumerable.Range(0, CountIn(word)).Select(at => kinds[at % kinds.Length]).ToArray();
        random.Shuffle(faults);
        return faults;
    }
}
