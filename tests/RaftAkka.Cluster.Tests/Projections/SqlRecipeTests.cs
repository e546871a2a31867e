using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Persistence.Journal;
using Akka.Persistence.Query;
using Manual;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Cluster.Projections;
using RaftAkka.Persistence;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Projections;

/// <summary>The manual's recipe for SQL, with EF Core and SQLite. An adapter splits "10+5".</summary>
[Needs(Need.RealTime)]
public sealed class SqlRecipeTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly ConcurrentDictionary<long, bool> _crashesAfter = new();
    private readonly ServiceProvider _services;
    private readonly Books _books;

    public SqlRecipeTests()
    {
        var source = $"Data Source={_folder["books.db"]};Pooling=False";
        _services = new ServiceCollection().AddSingleton(_crashesAfter)
            .AddDbContext<Books>(options => options.UseSqlite(source)).BuildServiceProvider();
        _books = _services.GetRequiredService<Books>();
        _books.Database.EnsureCreated();
    }

    private long Cents => _books.Balances.AsNoTracking().Sum(row => row.Cents);

    [Theory, InlineData("INSERT", 10, true), InlineData("UPDATE", 15, true), InlineData("UPDATE", 16, true)]
    [InlineData("INSERT", 10, false), InlineData("UPDATE", 16, false)]
    public async Task A_write_that_is_refused_for_a_moment_counts_once(string verb, int cents, bool isRecipe)
    {
        await using var application = isRecipe ? Start<Balances>() : Start<Tracking>();
        Refuse(verb, cents);

        // The write of 16 is the second part of its event.
        await application.WriteAsync("ann", "t", "10", "5+1");
        await Within.Eventually(
            "it fails", () => application.Projections.GetStatusAsync("sql"), seen => seen.Failures.Count > 0);
        _books.Database.ExecuteSqlRaw("DROP TRIGGER refuse");
        await application.Projections.WaitForEndAsync("sql", Patience.Limit);

        Assert.Equal(16, Cents);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_skipped_event_is_not_saved_with_the_next_one(bool isRecipe)
    {
        const string Skips = "on-failure = skip";
        await using var application = isRecipe ? Start<Balances>(Skips) : Start<Tracking>(Skips);
        Refuse("UPDATE", 15);

        await application.WriteAsync("ann", "t", "10", "5", "1");
        var status = await application.Projections.WaitForEndAsync("sql", Patience.Limit);

        Assert.Equal((1, 11), (status.Skipped, Cents));
    }

    [Fact]
    public async Task A_stop_between_the_commit_and_the_offset_doubles_nothing()
    {
        _crashesAfter[5] = true;
        await using (var first = Start<Crashing>())
        {
            await first.WriteAsync("ann", "t", "10", "2+5+1");
            await Within.Eventually("the second part is committed", () => _crashesAfter.IsEmpty);
        }

        Assert.Equal(17, Cents);
        await using var second = Start<Balances>();
        await second.Projections.WaitForEndAsync("sql", Patience.Limit);

        Assert.Equal(18, Cents);
    }

    [Fact]
    public async Task An_id_that_begins_again_counts_and_a_reset_doubles_nothing()
    {
        await using var application = Start<Balances>();
        await application.WriteAsync("ann", "t", "10", "5");
        await application.Projections.WaitForEndAsync("sql", Patience.Limit);

        await RaftPersistence.Get(application.System).EraseAsync("ann");
        await application.WriteAsync("ann", "t", "1+2");
        await application.Projections.WaitForEndAsync("sql", Patience.Limit);
        Assert.Equal(18, Cents);

        await application.Projections.ResetAsync("sql");
        await application.Projections.WaitForEndAsync("sql", Patience.Limit);
        Assert.Equal(18, Cents);
    }

    public void Dispose()
    {
        _services.Dispose();
        _folder.Dispose();
    }

    private void Refuse(string verb, int cents)
    {
        var sql = $"CREATE TRIGGER refuse BEFORE {verb} ON Balances WHEN NEW.Cents = {cents} "
            + "BEGIN SELECT RAISE(ABORT, 'refused'); END";
        _books.Database.ExecuteSqlRaw(sql);
    }

    private ProjectingApplication Start<THandler>(string options = "")
    {
        var config = ProjectingApplication.ConfigOf(ProjectingApplication.At(_folder["journal"]), $$"""
            akka.persistence.journal.raft {
              event-adapters.split = "{{typeof(Splitter).AssemblyQualifiedName}}"
              event-adapter-bindings { "System.String" = split }
            }
            akka.raft-projections.sql {
              handler = "{{typeof(THandler).AssemblyQualifiedName}}", min-backoff = 1ms, max-backoff = 50ms
              {{options}}
            }
            """);
        var setup = BootstrapSetup.Create().WithConfig(config)
            .And(Akka.DependencyInjection.DependencyResolverSetup.Create(_services));
        return new ProjectingApplication(ActorSystem.Create("shop", setup));
    }

    internal sealed class Splitter : IReadEventAdapter
    {
        public IEventSequence FromJournal(object evt, string manifest) => EventSequence.Create(
            ((string)evt).Split('+').Select(object (part) => new Credited(long.Parse(part, provider: null))));
    }

    /// <summary>The recipe without clearing the tracked rows, so only a new scope forgets them.</summary>
    internal sealed class Tracking(Books books) : IProjectionHandler
    {
        public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            var row = await books.Balances.FindAsync(envelope.PersistenceId)
                ?? books.Add(new Balance { Id = envelope.PersistenceId }).Entity;
            var offset = ((Sequence)envelope.Offset).Value;
            if ((offset, context.Part).CompareTo((row.Offset, row.Part)) <= 0) return;

            row.Cents += ((Credited)envelope.Event).Cents;
            row.Offset = offset;
            row.Part = context.Part;
            await books.SaveChangesAsync();
        }
    }

    /// <summary>After the commit of some amounts, it waits for the end of its worker.</summary>
    internal sealed class Crashing(Books books, ConcurrentDictionary<long, bool> amounts) : IProjectionHandler
    {
        public async Task HandleAsync(EventEnvelope envelope, ProjectionContext context)
        {
            await new Balances(books).HandleAsync(envelope, context);
            if (amounts.TryRemove(((Credited)envelope.Event).Cents, out _))
                await new TaskCompletionSource().Task.WaitAsync(context.CancellationToken);
        }
    }
}
