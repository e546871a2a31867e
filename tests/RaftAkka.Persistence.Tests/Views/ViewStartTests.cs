using System.Data.Common;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.JournalTesting;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using RaftAkka.Views.Checking;
using RaftAkka.Views.Following;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>What the log says when a view starts, begins a build, or cannot begin one.</summary>
[Needs(Need.RealTime)]
public sealed class ViewStartTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_clock_in_the_seed_data_gets_a_warning_and_the_view_is_built()
    {
        await using var copy = Copy();
        using var log = LogOf(copy);
        await copy.BookAsync("a", 1);

        copy.Start<SeededLedger, Bookkeeper>();

        Assert.Equal("a=1 seed=0", await copy.ShowAsync());
        var warning = Assert.IsType<Warning>(Expect(log, "The seed data of Sum.CreatedAt"));
        Assert.Contains("Give it a constant", $"{warning.Message}", StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_clock_behind_an_await_and_a_lambda_of_the_handler_gets_a_warning()
    {
        await using var copy = Copy();
        using var log = LogOf(copy);

        copy.Start<SumBook, Stamping>();

        Assert.IsType<Warning>(Expect(log, "The view sums: Stamping uses DateTime.UtcNow."));
    }

    [Fact]
    public void A_handler_that_only_calls_EF_Core_gets_no_warning_of_a_clock() =>
        Assert.Null(VaryingHandler.FindIn(typeof(Bookkeeper)));

    [Fact]
    public async Task Each_build_says_why_it_begins()
    {
        await using (var first = Copy())
        {
            using var log = LogOf(first);
            await first.Start().BookAsync("a", 1);
            await first.ShowAsync();
            Expect(log, "because its folder has no file.");

            await first.Journal.EraseAsync("a");
            await first.ShowAsync();
            Expect(log, "because it has dropped its file: an id was erased");
        }

        await using (var next = Copy())
        {
            using var log = LogOf(next);
            await next.Start<WiderLedger, Bookkeeper>(LedgerCopy.Options with { Version = 2 }).ShowAsync();
            Expect(log, "because this has changed since its last build: Version, the tables, the model's");
        }

        // Releases up to 0.5.0 left no such note.
        File.Delete(Path.Combine(_folder["views"], "view-sums", "last-build"));
        await using var upgraded = Copy();
        using var lastLog = LogOf(upgraded);
        await upgraded.Start().ShowAsync();
        Expect(lastLog, "because its files are of another release");
    }

    [Theory]
    [InlineData(typeof(Throwing), "Throwing")]
    [InlineData(typeof(ReturningFailure), "Harmless or ReturningFailure")]
    [InlineData(typeof(RefusingSaves), "RefusingSaves")]
    public async Task An_interceptor_that_fails_is_named(Type interceptor, string names)
    {
        await using var copy = Copy();
        using var log = LogOf(copy);
        await copy.BookAsync("a", 1);
        InterceptedLedger.Interceptor.Value = (IInterceptor)Activator.CreateInstance(interceptor)!;

        copy.Start<InterceptedLedger, Bookkeeper>();

        var text = $"The interceptor {names} has thrown NotSupportedException: No tenant.";
        await copy.FailsWithAsync(text);
        Expect(log, text);
    }

    [Fact]
    public void The_interceptor_of_another_context_puts_no_blame_on_those_of_the_view()
    {
        var options = new DbContextOptionsBuilder().UseSqlite("Data Source=:memory:");
        using var other = new SumBook(options.AddInterceptors(new Throwing()).Options);
        var error = Assert.Throws<NotSupportedException>(other.Database.OpenConnection);

        Assert.Same(error, new InterceptorFailures([typeof(Harmless)]).Name(error));
    }

    public void Dispose() => _folder.Dispose();

    private static Inbox LogOf(LedgerCopy copy)
    {
        var log = Inbox.Create(copy.Application.System);
        copy.Application.System.EventStream.Subscribe(log.Receiver, typeof(LogEvent));
        return log;
    }

    private static object Expect(Inbox log, string text) =>
        log.ReceiveWhere(line => $"{line}".Contains(text, StringComparison.Ordinal), Patience.Limit);

    private LedgerCopy Copy() =>
        new(At(_folder["journal"]), _folder["views"], "akka { loglevel = INFO, loggers = [] }");

    internal sealed class SeededLedger(DbContextOptions<SeededLedger> options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Sum>().Property<DateTime>("CreatedAt");
            modelBuilder.Entity<Sum>().HasData(new { Id = "seed", Total = 0L, CreatedAt = DateTime.UtcNow });
        }
    }

    internal sealed class InterceptedLedger(DbContextOptions<InterceptedLedger> options) : SumBook(options)
    {
        public static readonly AsyncLocal<IInterceptor> Interceptor = new();

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.AddInterceptors(new Harmless(), Interceptor.Value!);
    }

    internal sealed class Stamping : IViewHandler<SumBook>
    {
        public async Task HandleAsync(
            EventEnvelope envelope, SumBook rows, CancellationToken cancellationToken)
        {
            var grid = new Sum[1, 1];
            await rows.Sums.ForEachAsync(sum => (grid[0, 0] = sum).Total = Stamp<int>(), cancellationToken);
            await rows.SaveChangesAsync(cancellationToken);
        }

        private static long Stamp<T>(bool isNested = false) =>
            isNested ? Stamp<List<T>>() : DateTime.UtcNow.Ticks;
    }

    private sealed class Harmless : DbConnectionInterceptor;

    private sealed class Throwing : DbConnectionInterceptor
    {
        public override void ConnectionOpened(DbConnection connection, ConnectionEndEventData eventData) =>
            throw new NotSupportedException("No tenant.");
    }

    private sealed class ReturningFailure : DbConnectionInterceptor
    {
        public override Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData,
            CancellationToken cancellationToken = default) =>
            Task.FromException(new NotSupportedException("No tenant."));
    }

    private sealed class RefusingSaves : SaveChangesInterceptor
    {
        public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
            DbContextEventData eventData, InterceptionResult<int> result,
            CancellationToken cancellationToken = default)
        {
            await Task.Yield();
            throw new NotSupportedException("No tenant.");
        }
    }
}
