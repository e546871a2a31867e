using System.Data.Common;
using Akka.Actor;
using Akka.Event;
using Akka.Persistence.Query;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.JournalTesting;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Typed;
using RaftAkka.Views;
using RaftAkka.Views.Following;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>What the log says when a view starts, begins a build, or cannot begin one.</summary>
[Needs(Need.RealTime)]
public sealed class ViewStartTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_clock_in_the_seed_data_stops_the_start_unless_the_context_allows_it()
    {
        await using var copy = Copy();
        await copy.BookAsync("a", 1);

        var refusal = Assert.Throws<RaftConfigurationException>(() => copy.Start<SeededLedger, Bookkeeper>());
        copy.Start<MarkedLedger, Bookkeeper>();

        Assert.Matches(@"The seed data of Sum.CreatedAt .*\[AllowNonDeterministic\]", refusal.Message);
        Assert.Equal("a=1 seed=0", await copy.ShowAsync());
    }

    [Fact]
    public async Task A_clock_behind_an_await_and_a_lambda_of_the_handler_stops_the_start()
    {
        await using var copy = Copy();

        var refusal = Assert.Throws<RaftConfigurationException>(() => copy.Start<SumBook, Stamping>());

        Assert.Contains("Stamping.Stamp uses DateTime.UtcNow", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_handler_that_keeps_data_in_a_field_without_the_attribute_stops_the_start()
    {
        await using var copy = Copy();

        var refusal = Assert.Throws<RaftConfigurationException>(() => copy.Start<SumBook, Numbering>());

        Assert.Contains("in its own fields: _last, _seen. ", refusal.Message, StringComparison.Ordinal);
    }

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

    internal class SeededLedger(DbContextOptions options) : SumBook(options)
    {
        protected override void OnModelCreating(ModelBuilder modelBuilder)
        {
            modelBuilder.Entity<Sum>().Property<DateTime>("CreatedAt");
            modelBuilder.Entity<Sum>().HasData(new { Id = "seed", Total = 0L, CreatedAt = DateTime.UtcNow });
        }
    }

    [AllowNonDeterministic]
    internal sealed class MarkedLedger(DbContextOptions<MarkedLedger> options) : SeededLedger(options);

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

    internal sealed class Numbering : IViewHandler<SumBook>
    {
        private readonly HashSet<string> _seen = [];
        private int _last;

        [AllowNonDeterministic]
        private int _calls;

        public async Task HandleAsync(
            EventEnvelope envelope, SumBook rows, CancellationToken cancellationToken)
        {
            _calls++;
            if (_seen.Add(envelope.PersistenceId))
                await rows.AddAsync(new Sum { Id = $"{++_last}" }, cancellationToken);
        }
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
