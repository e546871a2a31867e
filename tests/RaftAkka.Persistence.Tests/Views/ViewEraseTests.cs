using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>No erase keeps a view from being built.</summary>
[Needs(Need.RealTime)]
public sealed class ViewEraseTests : IAsyncLifetime, IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public ViewEraseTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Fact]
    public async Task After_the_erase_of_a_parent_every_copy_has_the_rows_of_the_delete_rules()
    {
        var (erasing, plain) = (Start<ErasingClerk>("erasing"), Start<Clerk>("plain"));
        await WriteOrdersAsync();
        Assert.Equal("1:ann:bob:paid 2:bob:ann:paid, 2 lines", await ShowAsync(erasing));

        await _copy.Journal.EraseAsync("ann");

        const string Left = "2:bob::paid, 1 lines";
        Assert.Equal(Left, await ShowAsync(erasing));
        Assert.Equal(Left, await ShowAsync(plain));
        Assert.Equal(Left, await ShowAsync(Start<ErasingClerk>("new")));

        await _copy.Application.WriteAsync("3", new Ordered("ann", Referrer: null));
        Assert.Equal(Left, await ShowAsync(erasing));
    }

    [Fact]
    public async Task A_parent_that_comes_after_its_orphans_has_none_of_them_on_any_copy()
    {
        var running = Start<ErasingClerk>("running");
        await WriteOrdersAsync();
        await ShowAsync(running);
        await _copy.Journal.EraseAsync("ann");
        await _copy.Application.WriteAsync("ann", "joined");
        await _copy.Application.WriteAsync("3", new Ordered("ann", Referrer: "ann"));

        const string Left = "2:bob::paid 3:ann:ann:open, 2 lines";
        Assert.Equal(Left, await ShowAsync(running));
        Assert.Equal(Left, await ShowAsync(Start<ErasingClerk>("new")));
    }

    [Fact]
    public async Task A_missing_parent_is_a_mistake_of_the_handler_until_the_journal_has_had_an_erase()
    {
        await WriteOrdersAsync();
        await _copy.Application.WriteAsync("3", new Ordered("nobody", Referrer: null));

        var orders = Start<Clerk>(LedgerCopy.Name);
        await _copy.FailsWithAsync("FOREIGN KEY constraint failed");

        await _copy.Journal.EraseAsync("bob");
        Assert.Equal("1:ann::paid, 1 lines", await ShowAsync(orders));
    }

    [Fact]
    public async Task A_query_is_answered_although_an_erase_meets_every_build()
    {
        const int Last = 100;
        var erases = 0;
        await _copy.BookAsync("a", Last);
        _copy.Handler.After = async (amount, _) =>
        {
            if (amount != Last) return;

            var id = $"gone-{++erases}";
            await _copy.BookAsync(id, 1);
            await _copy.Journal.EraseAsync(id);
        };

        _copy.Start();

        Assert.Equal("a=100", await _copy.ShowAsync());
        Assert.Equal("a=100", await _copy.ShowAsync());
        _copy.Handler.After = (_, _) => Task.CompletedTask;
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    private static async Task<string> ShowAsync(IDbContextFactory<Orders> view)
    {
        await using var rows = view.CreateDbContext();
        var orders = (await rows.Set<Order>().OrderBy(order => order.Id).ToListAsync())
            .Select(order => $"{order.Id}:{order.BuyerId}:{order.ReferrerId}:{order.State}");
        return $"{string.Join(' ', orders)}, {await rows.Set<Line>().CountAsync()} lines";
    }

    private IDbContextFactory<Orders> Start<THandler>(string name)
        where THandler : Clerk =>
        _copy.Views.Start<Orders, THandler>(name, _folder["views"], LedgerCopy.Options);

    private async Task WriteOrdersAsync()
    {
        await _copy.Application.WriteAsync("ann", "joined");
        await _copy.Application.WriteAsync("bob", "joined");
        await _copy.Application.WriteAsync("1", new Ordered("ann", Referrer: "bob"), "paid");
        await _copy.Application.WriteAsync("2", new Ordered("bob", Referrer: "ann"), "paid");
    }

    internal sealed record Ordered(string Buyer, string? Referrer);

    internal sealed record Customer(string Id);

    internal sealed record Line(string Id, string OrderId);

    internal sealed class Order
    {
        public required string Id { get; init; }

        public required string BuyerId { get; init; }

        public string? ReferrerId { get; init; }

        public string State { get; set; } = "open";
    }

    internal sealed class Orders(DbContextOptions<Orders> options) : DbContext(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Order>().HasOne<Customer>().WithMany().HasForeignKey(order => order.BuyerId);
            modelBuilder.Entity<Order>().HasOne<Customer>().WithMany()
                .HasForeignKey(order => order.ReferrerId);
            modelBuilder.Entity<Line>().HasOne<Order>().WithMany().HasForeignKey(line => line.OrderId)
                .OnDelete(DeleteBehavior.Restrict);
        }
    }

    /// <summary>It fails if a payment does not find its order.</summary>
    internal class Clerk : IViewHandler<Orders>
    {
        public async Task HandleAsync(
            EventEnvelope envelope, Orders rows, CancellationToken cancellationToken)
        {
            var id = envelope.PersistenceId;
            if (envelope.Event is Ordered(var buyer, var referrer))
                rows.AddRange(
                    new Order { Id = id, BuyerId = buyer, ReferrerId = referrer }, new Line(id, id));
            else if (envelope.Event is "paid")
                (await rows.Set<Order>().SingleAsync(order => order.Id == id, cancellationToken))
                    .State = "paid";
            else
                rows.Add(new Customer(id));
        }
    }

    internal sealed class ErasingClerk : Clerk, IErasingViewHandler<Orders>
    {
        public Task EraseAsync(string persistenceId, Orders rows, CancellationToken cancellationToken) =>
            rows.Database.ExecuteSqlAsync(
                $"""
                DELETE FROM Line WHERE OrderId IN (SELECT Id FROM [Order] WHERE BuyerId = {persistenceId});
                UPDATE [Order] SET ReferrerId = NULL WHERE ReferrerId = {persistenceId};
                DELETE FROM Customer WHERE Id = {persistenceId}
                """,
                cancellationToken);
    }
}
