using Akka.Actor;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Campaigns.Load;
using RaftAkka.Campaigns.Servers;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Benchmarks.Viewing;

/// <summary>An event whose content follows from its number, so a benchmark can check each answer.</summary>
internal sealed record Sold(int Number, string Customer, decimal Price, DateTime Time)
{
    public const int Customers = 1000;

    private const int Shops = 200;
    private const int EventsPerWrite = 10;

    private static readonly DateTime FirstTime = new(2027, 1, 1, 0, 0, 0, DateTimeKind.Utc);

    public static string KeyOf(int number) => $"sale-{number}";

    public static DateTime TimeOf(int number) => FirstTime.AddSeconds(number);

    public static decimal PriceOf(int number) => number % 9973 / 100m;

    /// <summary>Stores the events with the numbers from 0 on.</summary>
    public static async Task WriteAsync(JournalCluster cluster, int count)
    {
        await using var writer = Application.OnRaft(cluster.Seeds);
        await Task.WhenAll(Enumerable.Range(0, Shops).Select(async shop =>
        {
            var actor = writer.System.ActorOf(Props.Create<Depositor>($"shop-{shop}"));
            for (var first = shop * EventsPerWrite; first < count; first += Shops * EventsPerWrite)
            {
                var numbers = Enumerable.Range(first, Math.Min(EventsPerWrite, count - first));
                await actor.Ask<bool>(numbers.Select(Of).ToArray<object>(), TimeSpan.FromMinutes(5));
            }
        }));
    }

    private static Sold Of(int number) =>
        new(number, $"Customer {number % Customers:000} Ltd", PriceOf(number), TimeOf(number));
}

[Index(nameof(Time))]
internal sealed record SaleRow(string Id, string Customer, decimal Price, DateTime Time);

internal sealed class SaleList(DbContextOptions<SaleList> options) : DbContext(options)
{
    public DbSet<SaleRow> Sales => Set<SaleRow>();
}

/// <summary>Adds one row for each event.</summary>
internal sealed class SaleRows : IBatchViewHandler<SaleList>
{
    public Task HandleBatchAsync(
        IReadOnlyList<EventEnvelope> envelopes, SaleList rows, CancellationToken cancellationToken)
    {
        foreach (var sold in envelopes.Select(envelope => (Sold)envelope.Event))
            rows.Add(new SaleRow(Sold.KeyOf(sold.Number), sold.Customer, sold.Price, sold.Time));
        return Task.CompletedTask;
    }
}
