using System.ComponentModel.DataAnnotations.Schema;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Cluster.Aggregates;
using RaftAkka.Typed;
using RaftAkka.Views;

namespace Wallets;

public sealed record SetName(string Name) : ICommand;
public sealed record GetDetails : IQuery<Details>;
public sealed record NameSet(string Name);
public sealed record Details(string? Name);

/// <summary>The person in docs/building/recipes.md. The wallet with the same id has no details.</summary>
public sealed class Person : Aggregate<Details>
{
    public Person() : base(new Details(Name: null))
    {
        Handle<SetName>((_, set) => Store(new NameSet(set.Name)));
        HandleQuery<GetDetails, Details>((details, _) => details);
    }

    protected override Details Apply(Details state, object stored) => new(((NameSet)stored).Name);
}

public sealed record NameRow(string Id, string Name);

public sealed record EntryRow(
    [property: DatabaseGenerated(DatabaseGeneratedOption.None)] long Id, string Owner, int Amount);

public sealed class Books(DbContextOptions<Books> options) : DbContext(options)
{
    public DbSet<NameRow> Names => Set<NameRow>();

    public DbSet<EntryRow> Entries => Set<EntryRow>();

    public IQueryable<string> Statement() =>
        from entry in Entries
        join person in Names on entry.Owner equals person.Id into found
        from person in found.DefaultIfEmpty()
        orderby entry.Id
        select (person.Name ?? "(erased)") + ": " + entry.Amount;
}

public sealed class BookRows : IErasingViewHandler<Books>
{
    public async Task HandleAsync(EventEnvelope envelope, Books books, CancellationToken cancellationToken)
    {
        var (id, offset) = (envelope.PersistenceId.Split('-', 2)[1], ((Sequence)envelope.Offset).Value);
        if (envelope.Event is Deposited deposited) books.Add(new EntryRow(offset, id, deposited.Amount));
        if (envelope.Event is Withdrawn withdrawn) books.Add(new EntryRow(offset, id, -withdrawn.Amount));
        if (envelope.Event is not NameSet set) return;

        await books.Names.Where(row => row.Id == id).ExecuteDeleteAsync(cancellationToken);
        books.Add(new NameRow(id, set.Name));
    }

    public Task EraseAsync(string persistenceId, Books books, CancellationToken cancellationToken) =>
        persistenceId.Split('-', 2) is ["person", var person]
            ? books.Names.Where(row => row.Id == person).ExecuteDeleteAsync(cancellationToken)
            : books.Entries.Where(row => "wallet-" + row.Owner == persistenceId)
                .ExecuteDeleteAsync(cancellationToken);
}
