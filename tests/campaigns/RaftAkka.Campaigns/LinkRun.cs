using RaftAkka.Campaigns.Links;
using RaftAkka.Testing.Harness;

namespace RaftAkka.Campaigns;

/// <summary>
/// The counters of the service in <c>tests/campaigns/wallets</c> under faults of single links.
/// </summary>
internal static class LinkRun
{
    public const string Word = "links";

    private const int Copies = LinkFault.Client + 1;

    public static bool Accepts(string[] numbers) =>
        numbers.All(word => int.TryParse(word, out var at) && at > 0 && at <= LinkFault.All.Count);

    public static Task<int> RunAsync(int seed, string[] numbers) =>
        NodeNetwork.RunAsync(Copies, network => RunAsync(network, seed, numbers));

    private static async Task<int> RunAsync(NodeNetwork network, int seed, string[] numbers)
    {
        int[] chosen = numbers is []
            ? [.. Enumerable.Range(1, LinkFault.All.Count)]
            : [.. numbers.Select(int.Parse).Distinct()];
        // The template has our transport, and the default is DotNetty.
        var setup = CounterRun.SetUp(network, Copies, seed).WithTemplateRuntime();
        if (int.IsEvenInteger(seed)) setup = setup.WithVariables("AsTemplate=true");
        await using var campaign = new LinkCampaign(setup, network);
        var verdicts = new List<LinkVerdict[]>();
        try
        {
            foreach (var number in chosen)
            {
                var cut = LinkCut.Choose(LinkFault.All[number - 1], seed + number);
                verdicts.Add(await campaign.RunAsync(number, cut, new Random(seed + number)));
                foreach (var verdict in verdicts[^1]) Console.WriteLine(verdict);
            }
        }
        catch (TimeoutException e)
        {
            Console.WriteLine(e.Message);
        }

        var all = verdicts.SelectMany(ofFault => ofFault);
        foreach (var same in all.GroupBy(verdict => (verdict.Cut.Fault.Kind, Counters: verdict.Kind)))
            Console.WriteLine($"{same.Count()} x {same.Key}: {LinkVerdict.Count([.. same])}");

        var passed = verdicts.Count(ofFault => ofFault.All(verdict => verdict.HasPassed));
        Console.WriteLine($"{passed} of {chosen.Length} faults passed");
        return passed == chosen.Length ? 0 : 1;
    }
}
