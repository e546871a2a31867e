using Dapper;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using RaftAkka.Views.Files;
using RaftAkka.Views.Reading;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Slow queries share one slot here, and stop when they are canceled.</summary>
[Needs(Need.RealTime)]
public sealed class SlowQueryTests : IDisposable
{
    private const string Numbers = "WITH RECURSIVE n(Value) AS (SELECT 1 UNION ALL SELECT Value + 1 FROM n) ";

    // Far behind the first look of the progress handler.
    private const int SlowRow = 10_000;

    private readonly TempFolder _folder = new();
    private readonly ViewContexts<SumBook> _contexts = new(new ServiceCollection().BuildServiceProvider());
    private readonly QuerySlots _slots = new(count: 1);
    private readonly ViewFile _file;
    private int _confirmations;

    public SlowQueryTests() => _file = ViewFile.Create(
        _folder["view.db"], "model", new ViewPosition(Token: 0, BegunAt: 0), _contexts.NewWriter);

    [Fact]
    public async Task A_query_confirms_its_freshness_once()
    {
        await using var ledger = Open();

        await ledger.Sums.CountAsync();
        _ = ledger.Sums.Count();

        Assert.Equal(2, _confirmations);
    }

    [Fact]
    public async Task A_burst_computes_one_at_a_time()
    {
        var computing = 0;
        var counts = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => Task.Run(async () =>
        {
            await using var ledger = Open(row =>
            {
                if (row < SlowRow) return;

                Assert.Equal(1, Interlocked.Increment(ref computing));
                Thread.SpinWait(10);
                Interlocked.Decrement(ref computing);
            });
            return await Query(ledger, $"= {2 * SlowRow} LIMIT 1").ToListAsync();
        })));

        Assert.All(counts, count => Assert.Equal([2 * SlowRow], count));
    }

    [Fact]
    public async Task Without_a_slot_a_lookup_runs_and_a_slow_query_is_refused()
    {
        Assert.True(_slots.TryTake(Patience.Limit, CancellationToken.None));
        await using var ledger = Open(timeout: TimeSpan.FromMilliseconds(50));

        Assert.Equal(0, await ledger.Sums.CountAsync());
        await Assert.ThrowsAsync<ViewUnavailableException>(() => Query(ledger, "< 0").ToListAsync());
        Assert.Throws<ViewUnavailableException>(() => Query(ledger, "< 2").ToList());

        _slots.Release();
        Assert.True(_slots.TryTake(Patience.Limit, CancellationToken.None));
    }

    [Fact]
    public async Task Slow_queries_with_all_permits_let_a_lookup_pass_and_further_ones_block_no_thread()
    {
        Assert.True(_slots.TryTake(Patience.Limit, CancellationToken.None));
        var blocked = Enumerable.Range(0, 1 + QuerySlots.BlockedMax).Select(_ => Task.Factory.StartNew(
            () => ListAsync($"= {SlowRow} LIMIT 1"), CancellationToken.None, TaskCreationOptions.LongRunning,
            TaskScheduler.Default).Unwrap()).ToList();
        Assert.True(SpinWait.SpinUntil(() => _slots.FreePermits == 0, Patience.Limit));

        await using var ledger = Open(timeout: TimeSpan.Zero);
        Assert.Equal(0, await ledger.Sums.CountAsync());

        // These calls return, although the slot is taken.
        var beforeFirstRow = ListAsync($"= {SlowRow} LIMIT 1");
        var betweenRows = ListAsync($"> 0 LIMIT {SlowRow}");
        Assert.False(beforeFirstRow.IsCompleted || betweenRows.IsCompleted);

        // SQLite cannot pause within its search for a later row.
        await Assert.ThrowsAsync<ViewUnavailableException>(() => ListAsync("< 2"));

        _slots.Release();
        Assert.All(await Task.WhenAll([.. blocked, beforeFirstRow]), rows => Assert.Equal([SlowRow], rows));
        Assert.Equal(Enumerable.Range(1, SlowRow), await betweenRows);
        Assert.Equal(1 + QuerySlots.BlockedMax, _slots.FreePermits);

        async Task<List<int>> ListAsync(string condition)
        {
            await using var own = Open();
            return await Query(own, condition).ToListAsync();
        }
    }

    [Fact]
    public async Task Dapper_learns_the_reason_of_a_refusal_between_two_rows()
    {
        Assert.True(_slots.TryTake(Patience.Limit, CancellationToken.None));
        await using var ledger = Open(timeout: TimeSpan.FromMilliseconds(50));
        await ledger.Database.OpenConnectionAsync();
        var connection = ledger.Database.GetDbConnection();
        const string Sql = $"{Numbers} SELECT Value FROM n WHERE Value < 2";

        await Assert.ThrowsAsync<ViewUnavailableException>(() => connection.QueryAsync<int>(Sql));
        Assert.Throws<ViewUnavailableException>(() => connection.Query<int>(Sql));
    }

    [Theory]
    [InlineData("< 0"), InlineData("< 3")]   // Before its first row, and between two rows.
    public async Task An_endless_query_lets_others_pass_and_stops_when_it_is_canceled(string condition)
    {
        using var cancel = new CancellationTokenSource();
        var isSlow = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var ledger = Open(row => _ = row == SlowRow && isSlow.TrySetResult());
        var endless = Task.Run(() => Query(ledger, condition).ToListAsync(cancel.Token));
        await isSlow.Task.WaitAsync(Patience.Limit);

        await using var other = Open();
        Assert.Equal([SlowRow], await Query(other, $"= {SlowRow} LIMIT 1").ToListAsync());
        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => endless.WaitAsync(Patience.Limit));
        Assert.Equal(System.Data.ConnectionState.Closed, ledger.Database.GetDbConnection().State);
        Assert.Equal(0, await ledger.Sums.CountAsync());
    }

    [Fact]
    public async Task A_loop_over_a_slow_query_does_not_keep_its_slot_from_the_queries_within_it()
    {
        await using var outer = Open();
        await using var inner = Open();

        await foreach (var row in Query(outer, $">= {SlowRow} LIMIT 2").AsAsyncEnumerable())
            Assert.Equal([row], await Query(inner, $"= {row} LIMIT 1").ToListAsync());
    }

    public void Dispose()
    {
        _file.Dispose();
        _folder.Dispose();
    }

    private static IQueryable<int> Query(SumBook ledger, string condition)
    {
        var sql = $"{Numbers} SELECT Value FROM n WHERE seen(Value) {condition}";
        return ledger.Database.SqlQueryRaw<int>(sql);
    }

    private SumBook Open(Action<int>? onRow = null, TimeSpan? timeout = null)
    {
        var source = new QuerySource(
            "sums", WaitAsync, _slots, timeout ?? Patience.Limit, text => new ViewUnavailableException(text));
        var ledger = _contexts.ForQueries(source, new ViewGate()).CreateDbContext();
        ((SqliteConnection)ledger.Database.GetDbConnection()).CreateFunction("seen", (int row) =>
        {
            onRow?.Invoke(row);
            return row;
        });
        return ledger;
    }

    private ValueTask<SharedFile> WaitAsync(bool allowsStale, WaitMode mode)
    {
        if (!allowsStale) Interlocked.Increment(ref _confirmations);
        return new(_file.Shared);
    }
}
