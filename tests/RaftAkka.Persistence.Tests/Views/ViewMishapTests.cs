using Akka.Persistence;
using Akka.Persistence.Journal;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>What can happen to a view while it starts, builds or answers.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ViewMishapTests : IDisposable
{
    private const int Slow = 100;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_delete_waits_through_a_failed_start_and_makes_no_gap_for_a_view_with_a_tag()
    {
        await using var copy = Copy();
        await copy.Application.WriteAsync("a", new Tagged(new Booked(1), ["t"]), new Booked(2));
        Task<object> delete;
        using (LockFolder())
        {
            await copy.Start(LedgerCopy.Options with { Tag = "t" }).FailsWithAsync("It cannot lock");
            delete = copy.Application.WriteAsync("a", new Diary.Forget(2));
            await copy.BookAsync("b", 4, 8);
            Assert.False(delete.IsCompleted);
        }

        Assert.IsType<DeleteMessagesSuccess>(await delete);
        Assert.Equal("a=1", await copy.ShowAsync());
    }

    [Fact]
    public async Task A_file_of_another_journal_lets_no_delete_overtake_the_view()
    {
        await using (var other = new LedgerCopy(At(_folder["other"]), _folder["views"]).Start())
            await other.ShowAsync();
        await using var copy = Copy();
        await copy.BookAsync("a", 1, 2);

        // The delete could pass between the drop of the file and the next attempt.
        var pause = TimeSpan.FromMilliseconds(500);
        copy.Start(LedgerCopy.Options with { MinBackoff = pause, MaxBackoff = pause });
        var delete = copy.Application.WriteAsync("a", new Diary.Forget(2));

        Assert.Equal("a=3", await copy.ShowAsync());
        Assert.IsType<DeleteMessagesSuccess>(await delete);
    }

    [Fact]
    public async Task A_refused_view_lets_deletes_pass()
    {
        await using var copy = Copy();
        await copy.Application.WriteAsync("a", new Booked(1), new Booked(2), new Diary.Forget(1));

        var answer = await copy.Start().Application.WriteAsync("a", new Diary.Forget(2));

        Assert.IsType<DeleteMessagesSuccess>(answer);
    }

    [Fact]
    public async Task A_view_that_cannot_run_has_a_growing_lag_until_it_has_caught_up()
    {
        await using var copy = Copy();
        await copy.BookAsync("a", 1);
        using (LockFolder())
        {
            await copy.Start().FailsWithAsync("It cannot lock");
            var first = Lag();
            Assert.NotEqual(TimeSpan.Zero, first);

            // Several further attempts fail meanwhile, and none begins the lag anew.
            await Testing.Within.Eventually(
                "the lag grows", () => Lag() > first + (4 * LedgerCopy.Options.MaxBackoff));
        }

        await copy.ShowAsync();
        Assert.Equal(TimeSpan.Zero, Lag());

        TimeSpan Lag() => copy.Views.GetStatus(LedgerCopy.Name).Lag;
    }

    [Fact]
    public async Task A_query_ends_a_long_back_off()
    {
        await using var copy = Copy();
        await copy.BookAsync("a", 1);
        using (LockFolder())
            await copy.Start(LedgerCopy.Options with { MinBackoff = Day, MaxBackoff = Day })
                .FailsWithAsync("It cannot lock");

        Assert.Equal("a=1", await copy.ShowAsync());
    }

    [Fact]
    public async Task Damage_between_two_rows_builds_the_file_again_although_the_context_has_its_own_log()
    {
        await using var copy = Copy();
        copy.Handler.After = (_, rows) =>
            rows.AddRangeAsync(Enumerable.Range(0, 500).Select(at => new Sum { Id = $"{at:D200}" }));
        await copy.Start<LoggingLedger, Bookkeeper>().BookAsync("a", 1);
        await copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        ClearLastPages(Assert.Single(copy.Files));

        await using var ledger = copy.Open();
        var read = new List<Sum>();
        await Assert.ThrowsAsync<SqliteException>(() => ledger.Sums.ForEachAsync(read.Add));

        Assert.NotEmpty(read);
        Assert.Equal(501, (await ledger.Sums.ToArrayAsync()).Length);
    }

    [Theory, InlineData(0), InlineData(100)]
    public async Task A_kill_or_a_power_cut_during_a_build_counts_each_event_once(int lostBytes)
    {
        await using (var first = Copy())
        {
            await first.BookAsync("a", 1, 2, Slow, 4);

            // The failure makes the view commit the events before it.
            first.Handler.After = (amount, _) =>
                amount == Slow ? throw new IOException("no") : Task.CompletedTask;
            first.Start();
            await Within.Eventually("two are stored", () => first.Views.GetStatus("sums").Offset == 2);
            var release = await PauseAsync(first, start: () => { });
            var file = Assert.Single(first.Files);
            var image = Path.Combine(_folder["image"], "view-sums", Path.GetFileName(file));
            Directory.CreateDirectory(Path.GetDirectoryName(image)!);
            await File.WriteAllBytesAsync(image, ReadShared(file));
            await File.WriteAllBytesAsync($"{image}-wal", ReadShared($"{file}-wal")[..^lostBytes]);
            release.SetResult();
        }

        await using var next = new LedgerCopy(At(_folder["journal"]), _folder["image"]).Start();

        Assert.Equal("a=107", await next.ShowAsync());
        Assert.InRange(next.Handler.Seen.Count, lostBytes == 0 ? 2 : 3, lostBytes == 0 ? 2 : 4);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task An_erase_during_a_build_leaves_no_row_of_the_id(bool hasMethod)
    {
        await using var copy = Copy();
        await copy.BookAsync("gone", 1);
        await copy.BookAsync("b", Slow);
        await copy.BookAsync("gone", 2);
        var release = await PauseAsync(
            copy, () => _ = hasMethod ? copy.Start<SumBook, ErasingBookkeeper>() : copy.Start());

        await copy.Journal.EraseAsync("gone");
        release.SetResult();

        Assert.Equal("b=100", await copy.ShowAsync());
    }

    [Fact]
    public async Task Two_releases_run_side_by_side_and_a_rollback_builds_the_old_file_again()
    {
        var servers = $"servers = \"127.0.0.1:{FreePorts.Find(1)[0]}\"";
        await using var old = new LedgerCopy($"{At(_folder["n1"])}{servers}", _folder["first"]).Start();
        await new RaftAdminClient(old.Application.Client).InitAsync();
        await old.BookAsync("a", 1);
        Assert.Equal("a=1", await old.ShowAsync());
        await using (var next = new LedgerCopy(servers, _folder["second"]))
        {
            next.Start<IndexedLedger, Bookkeeper>(LedgerCopy.Options with { IdPrefixes = ["b"] });
            await next.BookAsync("b", 2);
            await next.Application.WriteAsync("a", new Booked(4), new Diary.Forget(2));
            Assert.Equal("b=2", await next.ShowAsync());
            Assert.Equal("a=5 b=2", await old.ShowAsync());
        }

        await using var rolledBack = new LedgerCopy(servers, _folder["second"]).Start();
        Assert.Equal("a=5 b=2", await rolledBack.ShowAsync());
    }

    public void Dispose() => _folder.Dispose();

    // Returns while the handler waits within its transaction.
    private static async Task<TaskCompletionSource> PauseAsync(LedgerCopy copy, Action start)
    {
        var waits = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        copy.Handler.After = async (amount, rows) =>
        {
            if (amount != Slow) return;

            await rows.SaveChangesAsync();
            waits.TrySetResult();
            await release.Task;
        };
        start();
        await waits.Task.WaitAsync(Patience.Limit);
        return release;
    }

    private static byte[] ReadShared(string file)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        var bytes = new byte[stream.Length];
        stream.ReadExactly(bytes);
        return bytes;
    }

    private static void ClearLastPages(string file)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        connection.Open();
        using var checkpoint = new SqliteCommand("PRAGMA wal_checkpoint(TRUNCATE)", connection);
        Assert.Equal(0L, checkpoint.ExecuteScalar());

        var zeros = new byte[8 * 4096];
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
        stream.Seek(-zeros.Length, SeekOrigin.End);
        stream.Write(zeros);
    }

    private FileStream LockFolder()
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder["views"], "view-sums")).FullName;
        return new(Path.Combine(folder, "lock"), FileMode.Create, FileAccess.Write, FileShare.None);
    }

    private LedgerCopy Copy() => new(At(_folder["journal"]), _folder["views"]);

    internal sealed class LoggingLedger(DbContextOptions<LoggingLedger> options) : SumBook(options)
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.LogTo(_ => { });
    }
}
