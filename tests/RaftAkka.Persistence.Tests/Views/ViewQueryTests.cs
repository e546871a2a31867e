using System.Data;
using System.Data.Common;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views.Files;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Every way to query a view sees the acknowledged writes, and harms nothing else.</summary>
[Needs(Need.RealTime)]
public sealed class ViewQueryTests : IAsyncLifetime, IDisposable
{
    private const string Total = "SELECT sum(Total) FROM Sums";

    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public ViewQueryTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Fact]
    public async Task Hundreds_of_synchronous_queries_wait_while_the_journal_writes()
    {
        const int Queries = 400;
        var (release, begun) = (new TaskCompletionSource(), 0);
        await _copy.Start().BookAsync("a", 1);
        Assert.Equal("a=1", await _copy.ShowAsync());
        _copy.Handler.After = (_, _) => release.Task;
        await _copy.BookAsync("b", 1);

        var counts = Task.WhenAll(Enumerable.Range(0, Queries).Select(_ => Task.Run(() =>
        {
            using var ledger = _copy.Open();
            Interlocked.Increment(ref begun);
            return ledger.Sums.Count();
        })));
        await Within.Eventually("all have begun", () => Volatile.Read(ref begun) == Queries);
        await _copy.BookAsync("b", 1);
        release.SetResult();

        Assert.All(await counts, count => Assert.Equal(2, count));
    }

    [Fact]
    public async Task A_connection_that_stays_open_waits_for_each_query_command_and_transaction()
    {
        await using var ledger = _copy.Start().Open();
        await ledger.Database.OpenConnectionAsync();
        await using var command = ledger.Database.GetDbConnection().CreateCommand();
        command.CommandText = Total;
        Func<Task<object?>>[] reads =
        [
            async () => await ledger.Sums.SumAsync(sum => sum.Total),
            () => Task.FromResult<object?>(ledger.Sums.Sum(sum => sum.Total)),
            command.ExecuteScalarAsync,
            () => Task.FromResult(command.ExecuteScalar()),
            async () =>
            {
                await using var transaction = await ledger.Database.BeginTransactionAsync();
                return await ledger.Sums.SumAsync(sum => sum.Total);
            },
        ];

        foreach (var (before, read) in reads.Index()) Assert.Equal(before + 1L, await BookAndAsync(read));

        // Without an erasing handler, the view builds another file after each erase.
        foreach (var read in reads)
        {
            await _copy.Journal.EraseAsync("a");
            Assert.Equal(1L, await BookAndAsync(read));
        }
    }

    [Fact]
    public async Task A_command_that_cannot_wait_is_refused_with_the_way_out()
    {
        await _copy.Start().BookAsync("a", 5);
        await using var ledger = _copy.Open();
        await ledger.Database.OpenConnectionAsync();
        var connection = (SqliteConnection)ledger.Database.GetDbConnection();
        await using var command = new SqliteCommand(Total, connection);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(command.ExecuteScalarAsync);

        Assert.Contains("CreateCommand()", refusal.Message, StringComparison.Ordinal);
        Assert.Equal("a=5", await ledger.ShowAsync());
        Assert.Throws<InvalidOperationException>(command.ExecuteReader);
    }

    [Fact]
    public async Task A_copy_of_the_database_has_the_acknowledged_writes_and_no_erased_row()
    {
        await _copy.Start().BookAsync("a", 5);
        await using var ledger = _copy.Open();
        await ledger.Database.OpenConnectionAsync();
        await using var target = new SqliteConnection("Data Source=:memory:");
        await target.OpenAsync();
        await _copy.Journal.EraseAsync("a");
        await _copy.BookAsync("b", 2);

        ((SqliteConnection)ledger.Database.GetDbConnection()).BackupDatabase(target);

        Assert.Equal(2L, target.Run(Total));
    }

    [Fact]
    public async Task A_file_can_be_replaced_while_an_interceptors_command_waits()
    {
        await using var ledger = (WatchedLedger)_copy.Start<WatchedLedger, Bookkeeper>().Open();
        var release = await HoldNextEventAsync();
        await _copy.Journal.EraseAsync("a");
        await _copy.BookAsync("b", 2);
        ledger.AfterOpen = connection =>
        {
            release.TrySetResult();
            connection.Run("PRAGMA cache_size = 123");
        };

        Assert.Equal("b=2", await Task.Run(ledger.ShowAsync));
        Assert.Equal(ConnectionState.Closed, ledger.Database.GetDbConnection().State);
    }

    [Fact]
    public async Task Queries_still_wait_after_an_interceptor_has_failed_the_opening_for_a_statement()
    {
        await using var ledger = (WatchedLedger)_copy.Start<WatchedLedger, Bookkeeper>().Open();
        ledger.BeforeOpen = () => throw new IOException();
        await Assert.ThrowsAsync<IOException>(() => ledger.Database.ExecuteSqlRawAsync("SELECT 1"));
        ledger.BeforeOpen = () => Task.CompletedTask;
        await ledger.Database.OpenConnectionAsync();
        var release = await HoldNextEventAsync();

        var total = ledger.Sums.SumAsync(sum => sum.Total);
        release.SetResult();

        Assert.Equal(1L, await total);
    }

    [Fact]
    public async Task A_query_within_another_sees_the_state_of_that_loop()
    {
        await _copy.Start().BookAsync("a", 1);
        await using var ledger = _copy.Open();

        await foreach (var outer in ledger.Sums.AsAsyncEnumerable())
        {
            var release = await HoldNextEventAsync();
            Assert.Equal(outer.Total, await ledger.Sums.SumAsync(sum => sum.Total));
            release.SetResult();
        }

        Assert.Equal("a=2", await ledger.ShowAsync());
    }

    [Fact]
    public async Task A_plain_command_sees_later_writes_once_the_loop_has_ended()
    {
        await _copy.Start().BookAsync("a", 1);
        await _copy.BookAsync("b", 1);
        await using var ledger = _copy.Open();
        await ledger.Database.OpenConnectionAsync();
        var connection = (SqliteConnection)ledger.Database.GetDbConnection();
        await using var outer = connection.CreateCommand();
        outer.CommandText = "SELECT Total FROM Sums";
        await using var inner = connection.CreateCommand();
        inner.CommandText = $"{Total} WHERE Id = @id";
        inner.Parameters.AddWithValue("@id", "a");
        await using var reader = await outer.ExecuteReaderAsync();

        Assert.Equal(1L, await BookAndAsync(inner.ExecuteScalarAsync));
        Assert.Equal(1L, await BookAndAsync(() => Task.FromResult(inner.ExecuteScalar())));

        Assert.Equal([1, 1], reader.Cast<DbDataRecord>().Select(row => row.GetInt64(0)));

        // The loop ends with its last row, although a using declaration closes its reader only later.
        Assert.False(reader.IsClosed);
        Assert.Equal(4L, await BookAndAsync(inner.ExecuteScalarAsync));
        await reader.CloseAsync();
        Assert.Equal(5L, await BookAndAsync(inner.ExecuteScalarAsync));
    }

    [Theory]
    [InlineData("SELECT twice(Total) AS Value FROM Sums")]
    [InlineData("SELECT Value FROM Chosen"), InlineData("SELECT Value FROM other.Numbers")]
    public async Task A_query_beside_an_open_reader_finds_what_only_its_connection_has(string sql)
    {
        await _copy.Start().BookAsync("a", 1);
        await using var ledger = _copy.Open();
        await ledger.Database.OpenConnectionAsync();
        var connection = (SqliteConnection)ledger.Database.GetDbConnection();
        connection.CreateFunction("twice", (long value) => 2 * value);
        await using var other = new SqliteConnection($"Data Source={_folder["other.db"]};Pooling=False");
        await other.OpenAsync();
        other.Run("CREATE TABLE Numbers AS SELECT 2 AS Value");
        connection.Run("ATTACH @p0 AS other", other.DataSource);
        connection.Run("CREATE TEMP TABLE Chosen AS SELECT 2 AS Value");
        await using var command = connection.CreateCommand();
        command.CommandText = sql;
        await using var loop = ledger.Sums.AsAsyncEnumerable().GetAsyncEnumerator();
        Assert.True(await loop.MoveNextAsync());

        Assert.Equal(2L, await command.ExecuteScalarAsync());
        Assert.Equal(2L, await ledger.Database.SqlQueryRaw<long>(sql).SingleAsync());
        Assert.Throws<SqliteException>(() => connection.Run("SELECT 1 FROM Unknown"));
    }

    [Fact]
    public async Task The_commands_of_a_split_query_see_one_state()
    {
        await _copy.Start<WatchedLedger, Bookkeeper>().BookAsync("a", 1);
        await using var ledger = (WatchedLedger)_copy.Open();
        var commands = 0;
        ledger.BeforeCommand = async () =>
        {
            if (++commands != 2) return;

            await _copy.BookAsync("a", 1);
            await _copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        };

        var row = await ledger.Sums.AsSplitQuery()
            .Select(sum => new { sum.Total, Same = ledger.Sums.Where(other => other.Id == sum.Id).ToList() })
            .ToListAsync();

        Assert.Equal((2, 1, 1), (commands, row[0].Total, Assert.Single(row[0].Same).Total));
    }

    [Fact]
    public async Task A_query_whose_file_is_replaced_before_it_opens_reads_the_new_one()
    {
        await _copy.Start<WatchedLedger, Bookkeeper>().BookAsync("a", 1);
        await _copy.BookAsync("b", 2);
        await using var ledger = (WatchedLedger)_copy.Open();
        ledger.BeforeOpen = async () =>
        {
            await _copy.Journal.EraseAsync("a");
            await _copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        };

        Assert.Equal("b=2", await ledger.ShowAsync());
        await using var unopened = _copy.Open();
        Assert.True(await unopened.Database.CanConnectAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();

    // The handler has not stored the event when the read begins, so only a read that waits can see it.
    private async Task<T> BookAndAsync<T>(Func<Task<T>> read)
    {
        var release = await HoldNextEventAsync();
        var answer = Task.Run(read);
        await _copy.Application.RecoverAsync("a");
        release.SetResult();
        return await answer;
    }

    private async Task<TaskCompletionSource> HoldNextEventAsync()
    {
        await _copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _copy.Handler.After = (_, _) => release.Task;
        await _copy.BookAsync("a", 1);
        return release;
    }

    internal sealed class WatchedLedger(DbContextOptions<WatchedLedger> options) : SumBook(options)
    {
        public Func<Task> BeforeOpen { get; set; } = () => Task.CompletedTask;

        public Action<SqliteConnection> AfterOpen { get; set; } = _ => { };

        public Func<Task> BeforeCommand { get; set; } = () => Task.CompletedTask;

        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.AddInterceptors(new Watcher(this));
    }

    private sealed class Watcher(WatchedLedger ledger) : DbCommandInterceptor, IDbConnectionInterceptor
    {
        public async ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result,
            CancellationToken cancellationToken = default)
        {
            await ledger.BeforeOpen();
            return result;
        }

        public Task ConnectionOpenedAsync(
            DbConnection connection, ConnectionEndEventData eventData,
            CancellationToken cancellationToken = default)
        {
            ledger.AfterOpen((SqliteConnection)connection);
            return Task.CompletedTask;
        }

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result,
            CancellationToken cancellationToken = default)
        {
            await ledger.BeforeCommand();
            return result;
        }
    }
}
