using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;

namespace Wallets;

[Index(nameof(Tenant))]
public sealed class WalletRow
{
    public required string Id { get; init; }
    public required string Tenant { get; init; }
    public int Balance { get; set; }
}

/// <summary>The tenants in docs/building/recipes.md.</summary>
public static class Tenants
{
    public static string IdOf(Guid tenant, string wallet) => $"{tenant}:{wallet}";

    public static string TenantOf(string id) => id[..id.IndexOf(':')];

    public static IQueryable<WalletRow> WalletsOf(this WalletList list, Guid tenant) =>
        list.Wallets.Where(row => row.Tenant == tenant.ToString());
}

public sealed class WalletList(DbContextOptions<WalletList> options) : DbContext(options)
{
    public DbSet<WalletRow> Wallets => Set<WalletRow>();
}

public sealed class WalletRows : IViewHandler<WalletList>
{
    public async Task HandleAsync(
        EventEnvelope envelope, WalletList list, CancellationToken cancellationToken)
    {
        var id = envelope.PersistenceId["wallet-".Length..];
        var row = await list.Wallets.FindAsync([id], cancellationToken)
            ?? list.Add(new WalletRow { Id = id, Tenant = Tenants.TenantOf(id) }).Entity;
        if (envelope.Event is Deposited deposited) row.Balance += deposited.Amount;
        if (envelope.Event is Withdrawn withdrawn) row.Balance -= withdrawn.Amount;
    }
}
