using System.ComponentModel.DataAnnotations.Schema;
using Akka.Actor;
using Akka.Cluster.Hosting;
using Akka.Hosting;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Projections;
using RaftAkka.Views;

namespace Wallets;

/// <summary>The parts that a release can add to the service. Each has the name <c>added-KIND</c>.</summary>
/// <param name="kinds">Any of region, singleton, daemon, projection and view.</param>
internal sealed class Additions(string[] kinds)
{
    private const string Projection = "added-projection";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public void AddTo(AkkaConfigurationBuilder akka)
    {
        if (kinds.Contains("region"))
            akka.WithShardRegion<AddedRegion>(
                "added-region", id => Wallet.Create($"savings-{id}"), Wallet.Extractor, new ShardOptions());
        if (kinds.Contains("singleton"))
            akka.WithSingleton<AddedSingleton>("added-singleton", Job.Create("added-singleton"));
        if (kinds.Contains("daemon"))
            akka.WithShardedDaemonProcess<AddedDaemon>(
                "added-daemon", 3, (_, _, _) => number => Job.Create($"added-worker-{number}"));
        if (kinds.Contains("projection")) akka.WithProjection(Projection, (_, _) => Task.CompletedTask);
    }

    /// <summary>Call it after <c>AddAkka</c>.</summary>
    public void AddTo(IServiceCollection services, string? data)
    {
        if (kinds.Contains("view"))
            services.AddView<DepositList, DepositListHandler>(
                "added-view", Path.Combine(data ?? "", "views"));
    }

    /// <summary>Uses each part through this copy, and throws unless it works.</summary>
    public async Task<int> UseAsync(IServiceProvider services)
    {
        var actors = services.GetRequiredService<ActorRegistry>();
        foreach (var kind in kinds)
            await (kind switch
            {
                "region" => LocateAsync(actors.Get<AddedRegion>()),
                "singleton" => LocateAsync(actors.Get<AddedSingleton>()),
                "daemon" => LocateAsync(actors.Get<AddedDaemon>()),
                "projection" => RaftProjections.Get(services.GetRequiredService<ActorSystem>())
                    .WaitForEndAsync(Projection, Timeout),
                _ => (Task)services.GetRequiredService<DepositList>().Deposits.FirstAsync(),
            });
        return kinds.Length;
    }

    /// <summary>A query of the view that computes for as long as a scan of so many rows.</summary>
    public static async Task<IResult> CountAsync(int rows, DepositList list, CancellationToken token)
    {
        try
        {
            return Results.Ok(await list.Database.SqlQuery<int>(
                $"""
                WITH RECURSIVE n(Value) AS (SELECT 1 UNION ALL SELECT Value + 1 FROM n WHERE Value < {rows})
                SELECT Value FROM n
                """).CountAsync(token));
        }
        catch (ViewUnavailableException)
        {
            return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
        }
    }

    private static Task<int> LocateAsync(IActorRef part) => part.Ask<int>(new Locate("any"), Timeout);

    private struct AddedRegion;

    private struct AddedSingleton;

    private struct AddedDaemon;
}

internal sealed record DepositRow(
    [property: DatabaseGenerated(DatabaseGeneratedOption.None)] long Id, string Wallet);

internal sealed class DepositList(DbContextOptions<DepositList> options) : DbContext(options)
{
    public DbSet<DepositRow> Deposits => Set<DepositRow>();
}

internal sealed class DepositListHandler : IViewHandler<DepositList>
{
    public Task HandleAsync(EventEnvelope envelope, DepositList list, CancellationToken token)
    {
        list.Add(new DepositRow(((Sequence)envelope.Offset).Value, envelope.PersistenceId));
        return Task.CompletedTask;
    }
}
