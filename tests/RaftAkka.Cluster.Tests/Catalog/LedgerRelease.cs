namespace RaftAkka.Cluster.Tests.Catalog;

/// <summary>An application with one aggregate and one view, as some edits have left it.</summary>
internal sealed record LedgerRelease
{
    public string Name { get; init; } = "wallet";

    public bool KeepsPrefix { get; init; }

    public string EventClass { get; init; } = "Booked";

    public bool KeepsStoredName { get; init; }

    /// <summary>Whether the event has a fee.</summary>
    public bool HasFee { get; init; }

    public int? DefaultFee { get; init; }

    public int FactorOfState { get; init; } = 1;

    public int FactorOfRow { get; init; } = 1;

    public int Route { get; init; }

    public bool HidesData =>
        (Name != "wallet" && !KeepsPrefix) || (EventClass != "Booked" && !KeepsStoredName);

    public string Source => $$"""
        using Akka.Persistence.Query;
        using Microsoft.EntityFrameworkCore;
        using Microsoft.Extensions.DependencyInjection;
        using RaftAkka.Cluster;
        using RaftAkka.Cluster.Aggregates;
        using RaftAkka.Typed;
        using RaftAkka.Views;

        {{(KeepsStoredName ? "[StoredName(\"Booked\")]" : "")}}
        public sealed record {{EventClass}}(int Amount{{FeeParameter}});
        public sealed record Book(int[] Amounts, int Fee) : ICommand<long>;
        public sealed record GetBalance : IQuery<long>;
        public sealed record Balance(long Total);

        public sealed class Wallet : Aggregate<Balance>
        {
            public Wallet() : base(new Balance(0))
            {
                Handle<Book, long>((_, book) =>
                    Store(book.Amounts.Select(one => new {{EventClass}}(one{{(HasFee ? ", book.Fee" : "")}})))
                        .ThenAnswer(next => next.Total));
                HandleQuery<GetBalance, long>((state, _) => state.Total);
            }

            protected override Balance Apply(Balance state, object stored) =>
                stored is {{EventClass}} e ? new(state.Total + ({{FactorOfState}} * {{Value}})) : state;
        }

        public sealed class Row
        {
            public required string Id { get; init; }
            public long Total { get; set; }
        }

        public sealed class Report(DbContextOptions<Report> options) : DbContext(options)
        {
            public DbSet<Row> Rows => Set<Row>();
        }

        public sealed class Reporter : IViewHandler<Report>
        {
            public async Task HandleAsync(EventEnvelope envelope, Report report, CancellationToken token)
            {
                var (id, e) = (envelope.PersistenceId, ({{EventClass}})envelope.Event);
                var row = await report.Rows.FindAsync([id], token) ?? report.Add(new Row { Id = id }).Entity;
                row.Total += {{FactorOfRow}} * {{Value}};
            }
        }

        public static class App
        {
            public static int Route() => {{Route}};

            public static void Add(IServiceCollection services, string views)
            {
                services.AddAggregate<Wallet>("{{Name}}", options =>
                {
                    {{(KeepsPrefix ? "(options.IdPrefix, options.Region) = (\"wallet-\", \"wallet\");" : "")}}
                });
                services.AddView<Report, Reporter>(
                    "report", views, view => view.EventTypes = [typeof({{EventClass}})]);
            }

            public static Task<long> BookAsync(IServiceProvider all, string id, int[] amounts, int fee) =>
                all.GetRequiredService<IAggregateClient<Wallet>>()
                    .ExecuteAsync(id, new Book(amounts, fee));

            public static Task<long> StateAsync(IServiceProvider services, string id) =>
                services.GetRequiredService<IAggregateClient<Wallet>>().QueryAsync(id, new GetBalance());

            public static async Task<long> RowAsync(IServiceProvider services, string id)
            {
                await using var scope = services.CreateAsyncScope();
                return await scope.ServiceProvider.GetRequiredService<Report>().Rows
                    .Where(row => row.Id == "wallet-" + id).Select(row => row.Total).SingleOrDefaultAsync();
            }
        }
        """;

    private string FeeParameter => HasFee
        ? $", [property: OlderReleasesMayIgnore] int Fee{(DefaultFee is null ? "" : $" = {DefaultFee}")}"
        : "";

    private string Value => HasFee ? "(e.Amount + e.Fee)" : "e.Amount";

    public LedgerRelease Edit(Random random) => random.Next(9) switch
    {
        0 => this with { Name = $"purse{random.Next(2)}", KeepsPrefix = random.Next(2) == 0 },
        1 => this with { EventClass = $"Credited{random.Next(2)}", KeepsStoredName = random.Next(2) == 0 },
        < 5 => this with { HasFee = true, DefaultFee = random.Next(4) is > 0 and var fee ? fee : null },
        5 => this with { FactorOfState = FactorOfState + 1 },
        6 => this with { FactorOfRow = FactorOfRow + 1 },
        7 => this with { HasFee = false, DefaultFee = null },
        _ => this with { Route = Route + 1 },
    };

    public override string ToString() =>
        $"{(Name, KeepsPrefix, EventClass, KeepsStoredName)} {FeeParameter} {(FactorOfState, FactorOfRow)}";
}
