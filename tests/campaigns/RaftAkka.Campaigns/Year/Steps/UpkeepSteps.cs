using System.Net;
using RaftAkka.Campaigns.Year.Checking;
using RaftAkka.Campaigns.Year.Running;
using static RaftAkka.Campaigns.Year.Running.Transcript;

namespace RaftAkka.Campaigns.Year.Steps;

/// <summary>The planned work of an operator.</summary>
internal static class UpkeepSteps
{
    public static YearStep[] All { get; } =
    [
        new("erase-orders", EraseOrdersAsync) { IsPlanned = true },
        new("erase-customer", EraseCustomerAsync) { IsPlanned = true },
        new("renew-credentials", RenewCredentialsAsync) { IsPlanned = true },
        new("five-servers", FiveServersAsync) { IsPlanned = true },
    ];

    // One order is paid and old, and the other still has its reminder.
    private static async Task EraseOrdersAsync(ShopSite site, Random random)
    {
        var orders = CheckedOrders(site).ToList();
        var paid = orders.Where(order => order.Payment?.Effect == RequestEffect.Present).ToList();
        var open = orders.Last(order => order.Payment is null);
        foreach (var order in new[] { paid[random.Next(paid.Count)], open })
        {
            await TypeAsync(site.Tool("erase", $"order-{order.Id}"));
            order.IsErased = true;
        }

        await PurgeAsync(site);
    }

    private static async Task EraseCustomerAsync(ShopSite site, Random random)
    {
        // A customer who is new in this step: the first use of a release can be an erase.
        var name = $"leaver-{site.Book.Orders.Length}-{random.Next():x8}";
        await ReleaseSteps.ShopUntilSnapshotAsync(site, name);
        await site.Load.AwaitSuccessesAsync(30);

        // The projection would miss events that are erased before it gets there.
        await site.Load.SendAsync(HttpMethod.Get, "/audit/sales");
        if (await FilesWithAsync(site, name) is "") throw new StepFailedException($"No file has {name}.");

        Say($"$ DELETE /customers/{name}");
        if (await site.Load.SendAsync(HttpMethod.Delete, $"/customers/{name}") != HttpStatusCode.NoContent)
            throw new StepFailedException("The erase has failed.");
        site.Book.Erase(name);

        await PurgeAsync(site);
        if (await FilesWithAsync(site, name) is not "" and var files)
            throw new StepFailedException($"After the purge, these files still have {name}: {files}");
        Say($"no file of a server has {name} any more");
    }

    private static Task RenewCredentialsAsync(ShopSite site, Random random) =>
        site.Secret is { } old ? RotateSecretAsync(site, old) : RenewCertificatesAsync(site);

    private static async Task RotateSecretAsync(ShopSite site, string old)
    {
        var next = await FirstStart.NewSecretAsync();
        foreach (var list in new[] { $"{old},{next}", $"{next},{old}", next })
        {
            site.SetSecret(list);
            await site.RollAsync(site.Servers);
        }
    }

    // A year cannot pass, so the machines first get certificates that are almost a year old.
    private static async Task RenewCertificatesAsync(ShopSite site)
    {
        site.Health.Excuse(ProblemTexts.CertificateExpires);
        foreach (var server in site.Servers)
            await FirstStart.IssueCertificateAsync(server, FirstStart.DaysAgo(360));
        foreach (var server in site.Servers)
            await site.Health.AwaitProblemAsync(server, ProblemTexts.CertificateExpires);

        foreach (var server in site.Servers) await FirstStart.IssueCertificateAsync(server);
        await site.Health.AwaitHealthyAsync();
    }

    // Any two of the five leave, so the cluster may end on other machines.
    private static async Task FiveServersAsync(ShopSite site, Random random)
    {
        ShopMachine[] first = [.. site.Servers];
        foreach (var machine in site.Machines.Except(first))
        {
            await FirstStart.SetUpAsync(machine);
            site.Servers.Add(machine);
            await site.StartAsync(machine);
            await site.AwaitVotersAsync();
        }

        await site.RollAsync(site.Servers[..^1]);

        site.Health.Excuse(ProblemTexts.Removed);
        site.HasForgottenRemovals = false;
        while (site.Servers.Count > first.Length)
        {
            var machine = site.Servers[random.Next(site.Servers.Count)];
            await TypeAsync(site.Tool("member", "remove", await site.IdOfAsync(machine)));
            await site.Health.AwaitProblemAsync(machine, ProblemTexts.Removed);
            await machine.StopAsync();
            await TypeAsync("umount", machine.Disk);
            site.Servers.Remove(machine);
            await site.AwaitVotersAsync();
        }

        await site.RollAsync(site.Servers);
    }

    // A restored cluster cannot tell the view of a removed server from one that is only stopped. So its
    // first purge may ask the operator, who types the command in the message for the machines that are gone.
    private static async Task PurgeAsync(ShopSite site)
    {
        if (site.HasForgottenRemovals)
        {
            var gone = site.Machines.Except(site.Servers).ToArray();
            var lines = (await RunAsync(site.Tool("purge"))).Error.Split('\n');
            foreach (var line in lines.Where(line => gone.Any(machine => Names(line, machine))))
                await TypeAsync(site.Tool(line.Split('\'')[^2].Split(' ')[1..]));
        }

        await TypeAsync(site.Tool("purge"));

        static bool Names(string line, ShopMachine machine) =>
            line.Contains(machine.Disk, StringComparison.Ordinal)
            && line.Contains("views forget", StringComparison.Ordinal);
    }

    // The last check has waited for the projection, which would miss events that are erased before.
    private static IEnumerable<BookedOrder> CheckedOrders(ShopSite site) => site.Book.Orders.Where(order =>
        order is { IsErased: false, Placing.Effect: RequestEffect.Present }
            && order.Placing.Sent < site.Load.Resumed);

    private static async Task<string> FilesWithAsync(ShopSite site, string text) =>
        (await RunAsync(["grep", "-rlaF", text, .. site.Servers.Select(server => server.Disk)])).Out;
}
