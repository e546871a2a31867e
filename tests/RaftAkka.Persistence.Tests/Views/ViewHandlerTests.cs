using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A view whose handler or whose queries misbehave.</summary>
[Needs(Need.RealTime)]
public sealed class ViewHandlerTests : IAsyncLifetime, IDisposable
{
    private const int Bad = 100;

    private readonly TempFolder _folder = new();
    private readonly LedgerCopy _copy;

    public ViewHandlerTests() => _copy = new(At(_folder["journal"]), _folder["views"]);

    [Fact]
    public async Task A_query_sees_each_write_and_cannot_write()
    {
        await using var ledger = _copy.Start().Open();
        ledger.AllowStaleReads().Dispose();
        for (var amount = 1; amount <= 3; amount++)
        {
            await _copy.BookAsync("a", 1);
            Assert.Equal(amount, ledger.Sums.Find("a")?.Total);
        }

        await using (await ledger.Database.BeginTransactionAsync())
        {
            Assert.Equal("a=3", await ledger.ShowAsync());
            await _copy.BookAsync("a", 1);
            Assert.Equal("a=4", await _copy.ShowAsync());
            Assert.Equal("a=3", await ledger.ShowAsync());
        }

        Assert.Throws<SqliteException>(ledger.Database.GetDbConnection().Open);
        ledger.Add(new Sum { Id = "b" });
        await Assert.ThrowsAsync<InvalidOperationException>(() => ledger.SaveChangesAsync());
        await Assert.ThrowsAsync<SqliteException>(() => ledger.Sums.ExecuteDeleteAsync());
        Assert.Equal(HealthStatus.Healthy, _copy.Health);
    }

    [Fact]
    public async Task A_handler_that_throws_after_saving_leaves_nothing_and_no_query_sees_half_a_build()
    {
        await _copy.BookAsync("a", 1, 2, Bad, 4);
        _copy.Handler.After = async (amount, rows) =>
        {
            await rows.SaveChangesAsync();
            if (amount == Bad) throw new InvalidOperationException("not now");
        };

        _copy.Start();
        await _copy.FailsWithAsync(
            "It retries event 3 of \"a\" at offset 3: InvalidOperationException: not now");
        var stale = _copy.ShowStaleAsync();
        await Within.Eventually(
            "the events before it are stored", () => _copy.Views.GetStatus("sums").Offset == 2);
        var late = await Assert.ThrowsAsync<ViewUnavailableException>(
            () => _copy.Views.WaitForEndAsync("sums", TimeSpan.FromMilliseconds(1)));
        Assert.Contains("being built, and at offset 2 of 4", late.Message, StringComparison.Ordinal);
        Assert.Equal(HealthStatus.Unhealthy, _copy.Health);

        _copy.Handler.After = (_, _) => Task.CompletedTask;
        Assert.Equal("a=107", await stale);
        Assert.Equal("a=107", await _copy.ShowAsync());
        Assert.Equal(HealthStatus.Healthy, _copy.Health);
        Assert.True(_copy.Handler.Handlers > 1);
    }

    [Fact]
    public async Task A_handler_that_ignores_its_timeout_loses_the_file_and_can_store_nothing_later()
    {
        var (release, lateWrite) = (new TaskCompletionSource(), new TaskCompletionSource<Exception?>());
        await _copy.BookAsync("a", 1, Bad);
        _copy.Handler.After = async (amount, rows) =>
        {
            if (amount != Bad) return;

            await rows.SaveChangesAsync();
            _copy.Handler.After = (_, _) => Task.CompletedTask;
            await release.Task;
            lateWrite.SetResult(await Record.ExceptionAsync(() => rows.Sums.ExecuteDeleteAsync()));
        };

        _copy.Start(LedgerCopy.Options with { HandlerTimeout = TimeSpan.FromSeconds(1) });
        Assert.Equal("a=101", await _copy.ShowAsync());

        release.SetResult();
        Assert.NotNull(await lateWrite.Task.WaitAsync(Patience.Limit));
        Assert.Equal("a=101", await _copy.ShowAsync());
    }

    [Fact]
    public async Task A_hanging_handler_is_named_and_an_erase_of_its_id_ends_it()
    {
        var options = LedgerCopy.Options with { MaxLag = TimeSpan.FromMilliseconds(1) };
        await _copy.Start<SumBook, ErasingBookkeeper>(options).BookAsync("a", 1);
        Assert.Equal("a=1", await _copy.ShowAsync());
        _copy.Handler.After = (_, _) => new TaskCompletionSource().Task;

        await _copy.BookAsync("b", Bad);
        await _copy.FailsWithAsync("It has been handling event 1 of \"b\" at offset 2");
        Assert.Equal(HealthStatus.Degraded, _copy.Health);
        Assert.Equal("a=1", await _copy.ShowStaleAsync());

        await _copy.Journal.EraseAsync("b");
        Assert.Equal("a=1", await _copy.ShowAsync());
        Assert.Null(_copy.Views.GetStatus("sums").Failure);
    }

    [Fact]
    public async Task A_full_disk_a_commit_by_the_handler_and_a_query_in_it_count_no_event_twice()
    {
        await _copy.Start().BookAsync("a", 1);
        Assert.Equal("a=1", await _copy.ShowAsync());

        _copy.Handler.After = (_, rows) =>
        {
            rows.Add(new Sum { Id = new string('x', 100_000) });
            return rows.Database.ExecuteSqlRawAsync("PRAGMA max_page_count = 1");
        };
        await _copy.BookAsync("a", 2);
        await _copy.FailsWithAsync("disk is full");

        _copy.Handler.After = async (_, rows) =>
        {
            await rows.SaveChangesAsync();
            await rows.Database.CommitTransactionAsync();
        };
        await _copy.FailsWithAsync("The handler commits");

        _copy.Handler.After = (_, _) => _copy.ShowAsync();
        await _copy.FailsWithAsync("Use only the context that HandleAsync gets");
        Assert.Equal("a=1", await _copy.ShowStaleAsync());

        _copy.Handler.After = (_, _) => Task.CompletedTask;
        Assert.Equal("a=3", await _copy.ShowAsync());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _copy.DisposeAsync().AsTask();

    public void Dispose() => _folder.Dispose();
}
