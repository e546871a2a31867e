using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Leadership;
using RaftAkka.KeyValue;

namespace Manual;

/// <summary>Counts the orders every minute, on one server at a time.</summary>
public sealed class OrderReports(IKeyValueClient orders, IOrderArchive archive) : ILeaderService
{
    public async Task RunAsync(long fencingToken, CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMinutes(1));
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            var count = await orders.ListAsync("orders/", cancellationToken: stoppingToken).CountAsync(stoppingToken);
            await archive.StoreAsync(count, fencingToken);   // Refuses a smaller token than it has seen.
        }
    }
}

/// <summary>Storage outside the cluster.</summary>
public interface IOrderArchive
{
    Task StoreAsync(int count, long fencingToken);
}

public static class OrderReportsProgram
{
    public static void Add(IServiceCollection services) => services
        .AddRaft()
        .AddTypedClient<IKeyValueClient, KeyValueClient>()
        .AddLeaderService<OrderReports>();
}
