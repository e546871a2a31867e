using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>
/// Deploys the releases of tests/campaigns/year/build.sh. Each rolling deploy is also rolled back.
/// </summary>
internal static class ReleaseSteps
{
    /// <summary>The first release that has customers and the routes that erase.</summary>
    public const int WithCustomers = 3;

    /// <summary>The first release whose commands have ids, and so outlast a crash.</summary>
    public const int WithCommandIds = 4;

    public const int Last = ShopSite.PresentTemplate;

    private const int CustomersSnapshotInterval = 20;

    public static YearStep[] All { get; } =
    [
        new("upgrade", UpgradeAsync) { IsPlanned = true, IsRelease = true, Needs = 1 },
        new("add-entity", AddEntityAsync) { IsPlanned = true, IsRelease = true, Needs = 2 },
        new("typed-events", DeployAsync) { IsPlanned = true, IsRelease = true, Needs = 3 },
        new("change-event", DeployAsync) { IsPlanned = true, IsRelease = true, Needs = 4 },
        new("change-view", DeployAsync) { IsPlanned = true, IsRelease = true, Needs = 5 },
        new("change-state", ChangeStateAsync) { IsPlanned = true, IsRelease = true, Needs = 6 },
        new("to-aggregates", MoveToAggregatesAsync) { IsPlanned = false, IsRelease = true, Needs = 7 },
    ];

    private static async Task UpgradeAsync(ShopSite site, Random random)
    {
        await TypeAsync(site.Tool("backup", "before-upgrade.backup"));
        await DeployAsync(site, random);
        await TypeAsync(site.Tool("status"));
    }

    private static async Task AddEntityAsync(ShopSite site, Random random)
    {
        // The region's coordinator starts only when the last instance without the region has left.
        site.Health.Excuse(ProblemTexts.RegionWaits, ProblemTexts.NoCoordinator);
        await DeployAsync(
            site, random, first => site.Health.AwaitProblemAsync(first, ProblemTexts.RegionWaits));
    }

    // The new member is only put to the test by a snapshot that lacks it.
    private static async Task ChangeStateAsync(ShopSite site, Random random)
    {
        await UntilAsync("a customer has a snapshot", () => site.Book.Orders
            .Where(order => order is { Customer: not null, IsErased: false })
            .Where(order => order.Payment?.Effect == RequestEffect.Present)
            .CountBy(order => order.Customer!).Any(paid => paid.Value > CustomersSnapshotInterval));
        await DeployAsync(site, random);
        site.Book.CustomersHavePoints = true;
    }

    // Entities and aggregates cannot share a region, so all instances stop, while users keep sending.
    // Open orders then have deadlines that their entities have stored.
    private static async Task MoveToAggregatesAsync(ShopSite site, Random random)
    {
        await Task.WhenAll(site.Servers.Select(server => server.StopAsync()));
        site.Release++;
        await FirstStart.AdoptSecretAndHeadersAsync(site);
        site.Health.Excuse(ProblemTexts.ProjectionStarts);
        await site.StartAsync(site.Servers);
    }

    private static Task DeployAsync(ShopSite site, Random random) =>
        DeployAsync(site, random, _ => Task.CompletedTask);

    // The rollback begins after one, two or all three instances.
    private static async Task DeployAsync(ShopSite site, Random random, Func<ShopMachine, Task> afterFirst)
    {
        ShopMachine[] servers = [.. site.Servers];
        random.Shuffle(servers);
        var reached = servers[..random.Next(1, servers.Length + 1)];

        site.Release++;
        await site.RollAsync(reached[0]);
        await afterFirst(reached[0]);
        await site.RollAsync(reached[1..]);
        await site.Load.AwaitSuccessesAsync(30);

        site.Release--;
        await site.RollAsync([.. reached.Reverse()]);

        site.Release++;
        random.Shuffle(servers);
        await site.RollAsync(servers);
    }
}
