using Akka.Actor;
using Akka.Persistence;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Views;

namespace RaftAkka.Persistence.Benchmarks.Viewing;

internal sealed record Deposited(int Amount);

/// <summary>Makes the handler insert so many rows at once.</summary>
internal sealed record Populated(int Rows);

[Index(nameof(Total))]
internal sealed class AccountRow
{
    public required string Id { get; init; }

    public long Total { get; set; }
}

internal sealed class AccountList(DbContextOptions<AccountList> options) : DbContext(options)
{
    public DbSet<AccountRow> Accounts => Set<AccountRow>();
}

/// <summary>Keeps one row for each id.</summary>
internal sealed class AccountRows : IViewHandler<AccountList>
{
    public async Task HandleAsync(
        EventEnvelope envelope, AccountList rows, CancellationToken cancellationToken)
    {
        if (envelope.Event is Populated many)
        {
            await rows.Database.ExecuteSqlAsync(
                $"""
                WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < {many.Rows})
                INSERT INTO Accounts (Id, Total) SELECT 'row-' || i, i FROM n
                """,
                cancellationToken);
            return;
        }

        if (envelope.Event is not Deposited { Amount: > 0 } deposit) return;

        var row = await rows.Accounts.FindAsync([envelope.PersistenceId], cancellationToken)
            ?? rows.Add(new AccountRow { Id = envelope.PersistenceId }).Entity;
        row.Total += deposit.Amount;
    }
}

/// <summary>Persists each array of events at once, and answers when they are stored.</summary>
internal sealed class Depositor(string id) : UntypedPersistentActor
{
    public override string PersistenceId => id;

    public override Recovery Recovery => Recovery.None;

    protected override void OnRecover(object message)
    {
    }

    protected override void OnCommand(object message)
    {
        PersistAll((object[])message, _ => { });
        DeferAsync(true, stored => Sender.Tell(stored));
    }
}
