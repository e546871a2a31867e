using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>
/// Deploys the releases of tests/campaigns/year/build.sh. Each rolling deploy is also rolled back.
/// </summary>
internal static class ReleaseSteps
{
    public const int Last = 6;

    // An aggregate has a snapshot once it has more events.
    private const int SnapshotInterval = 100;

    public static YearStep[] All { get; } =
    [
        new("upgrade", UpgradeAsync) { IsPlanned = true, IsRelease = true, Needs = 1 },
        new("change-event", DeployAsync) { IsPlanned = true, IsRelease = true, Needs = 2 },
        new("change-view", DeployAsync) { IsPlanned = true, IsRelease = true, Needs = 3 },
        new("change-state", ChangeStateAsync) { IsPlanned = true, IsRelease = true, Needs = 4 },
        new("to-secret", MoveToSecretAsync) { IsPlanned = false, IsRelease = true, Needs = 5 },
    ];

    /// <summary>Gives all new orders to one customer, until that aggregate has saved a snapshot.</summary>
    public static async Task ShopUntilSnapshotAsync(ShopSite site, string customer)
    {
        var all = site.Load.Customers;
        site.Load.Customers = [customer];
        await UntilAsync($"{customer} has paid enough for a snapshot", () => site.Book.Orders
            .Where(order => order is { IsErased: false, Payment.Effect: RequestEffect.Present })
            .Count(order => order.Customer == customer) > SnapshotInterval);
        site.Load.Customers = all;
    }

    private static async Task UpgradeAsync(ShopSite site, Random random)
    {
        await TypeAsync(site.Tool("backup", "before-upgrade.backup"));
        site.HoldsFeatureLevel = true;
        await DeployAsync(site, random);
        await TypeAsync(site.Tool("status"));

        site.HoldsFeatureLevel = false;
        await site.RollAsync(site.Servers);
        await UntilAsync("the journal has adopted the new feature level", async () =>
            (await RunAsync(site.Tool("status"))).Out.Contains("level 7: adopted", StringComparison.Ordinal));
    }

    // The new member is only put to the test by a snapshot that lacks it.
    private static async Task ChangeStateAsync(ShopSite site, Random random)
    {
        await ShopUntilSnapshotAsync(site, site.Load.Customers[0]);
        await DeployAsync(site, random);
        site.Book.CustomersHavePoints = true;
    }

    // No port accepts both certificates and a secret, so all instances stop, while users keep sending.
    private static async Task MoveToSecretAsync(ShopSite site, Random random)
    {
        await Task.WhenAll(site.Servers.Select(server => server.StopAsync()));
        site.Release++;
        await FirstStart.AdoptSecretAndHeadersAsync(site);
        site.Health.Excuse(ProblemTexts.ProjectionStarts);
        await site.StartAsync(site.Servers);
    }

    // The rollback begins after one, two or all three instances.
    private static async Task DeployAsync(ShopSite site, Random random)
    {
        ShopMachine[] servers = [.. site.Servers];
        random.Shuffle(servers);
        var reached = servers[..random.Next(1, servers.Length + 1)];

        site.Release++;
        await site.RollAsync(reached);
        await site.Load.AwaitSuccessesAsync(30);

        site.Release--;
        await site.RollAsync([.. reached.Reverse()]);

        site.Release++;
        random.Shuffle(servers);
        await site.RollAsync(servers);
    }
}
