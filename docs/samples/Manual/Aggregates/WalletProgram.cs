using Akka.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using RaftAkka.Cluster;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Hosting;

namespace Wallets;

public static class WalletProgram
{
    public static void Run(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        builder.Services.AddAkka("bank", akka => akka
            .WithRaftCluster("data")   // One instance, for development.
            .WithTypedValues(typeof(Wallet).Assembly));
        builder.Services.AddAggregate<Wallet>("wallet");

        var app = builder.Build();
        app.MapGet("/wallets/{id}", (string id, IAggregateClient<Wallet> wallets) =>
            wallets.QueryAsync(id, new GetBalance()));
        app.MapPost("/wallets/{id}/withdrawals", async (
            string id, int amount, string? key, IAggregateClient<Wallet> wallets, CancellationToken token) =>
        {
            try
            {
                return Results.Ok(await wallets.ExecuteAsync(id, new Withdraw(amount), key, token));
            }
            catch (AggregateCallException e) when (e.Code == "too-low")
            {
                return Results.Conflict(e.Message);
            }
        });
        app.Run();
    }
}
