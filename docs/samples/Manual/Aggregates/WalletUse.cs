using Akka.Hosting;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;

namespace Wallets;

/// <summary>The setup in docs/building/cluster.md, and the retry in docs/building/aggregates.md.</summary>
public static class WalletUse
{
    public static void AddCluster(IServiceCollection services)
    {
        services.AddAkka("bank", akka => akka
            .WithRaftCluster(cluster =>
            {
                cluster.DataDirectory = "data";
                cluster.Servers.Add("bank{1..3}:4051");
                cluster.SecretFile = "cluster.secret";
            })
            .WithTypedValues(typeof(Wallet).Assembly));
        services.AddAggregate<Wallet>("wallet");
    }

    public static async Task WithdrawTwiceAsync(IAggregateClient<Wallet> wallets)
    {
        var first = await wallets.ExecuteAsync("ann", new Withdraw(30), idempotencyKey: "payment-17");
        var retry = await wallets.ExecuteAsync("ann", new Withdraw(30), idempotencyKey: "payment-17");
        Console.WriteLine(first == retry);   // True, and the money was withdrawn once.
    }
}
