using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Cluster.Aggregates;

namespace Wallets;

/// <summary>The script that fixes data, in docs/building/recipes.md.</summary>
public static class RepairScript
{
    public static async Task RunAsync(IHost app)
    {
        await app.StartAsync();
        var wallets = app.Services.GetRequiredService<IAggregateClient<Wallet>>();
        await Parallel.ForEachAsync(wallets.ListIdsAsync(), async (id, stop) =>
            await wallets.ExecuteAsync(id, new Deposit(5), "ticket-17", stop));
        await app.StopAsync();
    }
}
