using Akka.Actor;
using Microsoft.AspNetCore.Http;
using RaftAkka.Cluster.Entities;

namespace Counting;

/// <summary>The call in docs/building/entities.md.</summary>
public static class AccountRoute
{
    public static async Task<IResult> WithdrawAsync(IActorRef region, string key)
    {
        try
        {
            var balance = await region.AskEntityAsync<int>(
                new Withdraw("ann", 30), new EntityCommandId($"withdraw-{key}"), TimeSpan.FromSeconds(20));
            return Results.Ok(balance);
        }
        catch (EntityException e) when (e.Failure == EntityFailure.Refused)
        {
            return Results.Conflict(e.Message);
        }
    }
}
