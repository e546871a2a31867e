using RaftAkka.Campaigns.Counting;
using RaftAkka.Campaigns.Deploys;

namespace RaftAkka.Campaigns;

/// <summary>The aggregates of the service in <c>tests/campaigns/wallets</c> under orderly stops.</summary>
internal static class StopRun
{
    private const int Release = CounterCampaign.Release;

    public static Task<int> RunAsync(int count) =>
        RunAsync([.. Victims().Take(count).Select(copy => (copy, Release))], hasHeaders: false);

    /// <summary>Deploys the next release and rolls back, while each command has a header.</summary>
    public static Task<int> UpgradeAsync() => RunAsync(
        [
            .. from release in (int[])[Release + 1, Release]
               from copy in Enumerable.Range(0, DeploySetup.Servers)
               select (copy, release),
        ],
        hasHeaders: true);

    // After each copy has stopped once, their ages are known. Then the oldest, which has the coordinators,
    // alternates with the second. The youngest may have no shards yet.
    private static IEnumerable<int> Victims()
    {
        var byAge = Enumerable.Range(0, DeploySetup.Servers).ToList();
        for (var stop = 0; ; stop++)
        {
            var copy = byAge[stop < DeploySetup.Servers ? 0 : stop % 2];
            byAge.Remove(copy);
            byAge.Add(copy);
            yield return copy;
        }
    }

    private static async Task<int> RunAsync((int Copy, int Release)[] stops, bool hasHeaders)
    {
        var folder = Directory.CreateTempSubdirectory("raftakka-stops-").FullName;
        Console.WriteLine($"the copies' logs, failures.log and the histories stay in {folder}");
        var setup = new DeploySetup(folder, DeploySetup.OnLoopback()[..DeploySetup.Servers]);
        using var service = new SlowService();
        setup = setup.AsTemplate().WithVariables("Jobs=false", service.Variable);
        if (hasHeaders) setup = setup.WithVariables(DeploySetup.HeadersVariable) with { Downgrades = true };
        await using var campaign = new StopCampaign(setup, hasHeaders);
        var verdicts = new List<CounterVerdict>();
        try
        {
            await campaign.StartAsync(Release);
            foreach (var (copy, release) in stops)
            {
                var verdict = await campaign.RunAsync(verdicts.Count + 1, copy, release);
                verdicts.Add(verdict.JudgeWaits().JudgeRepeats());
                Console.WriteLine(verdicts[^1].DescribeWithCost());
            }
        }
        catch (TimeoutException e)
        {
            Console.WriteLine(e.Message);
        }

        if (verdicts is not []) Console.WriteLine($"all stops: {CounterVerdict.Sum(verdicts)}");
        var passed = verdicts.Count(verdict => verdict.HasPassed);
        Console.WriteLine($"{passed} of {stops.Length} stops passed");
        return passed == stops.Length ? 0 : 1;
    }
}
