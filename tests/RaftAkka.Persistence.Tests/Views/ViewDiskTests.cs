using Microsoft.EntityFrameworkCore;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A view leaves the journal its space. Each event here stores as many KiB as it books.</summary>
[Needs(Need.RealTime | Need.Processes | Need.Machine)]
public sealed class ViewDiskTests
{
    private const int KiB = 1024;

    private static readonly Lazy<string?> Obstacle = new(SmallDisk.Obstacle);

    [Fact]
    public async Task The_write_ahead_log_starts_over_although_readers_always_overlap()
    {
        using var folder = new TempFolder();
        await using var copy = Start(folder["journal"], folder["views"], "REPLACE");
        await copy.ShowAsync();
        var log = new FileInfo($"{Assert.Single(copy.Files)}-wal");
        var reader = await BeginReadingAsync(copy);

        for (var written = 0; written < 40; written += 2)
        {
            await copy.BookAsync("a", 2 * KiB);

            // While the view waits for its readers, they keep taking turns.
            var stored = copy.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
            do
            {
                await using var former = reader;
                reader = await BeginReadingAsync(copy);
            }
            while (!stored.IsCompleted);

            await stored;
            log.Refresh();
            Assert.InRange(log.Length, 0, 36 * KiB * KiB);
        }

        await reader.DisposeAsync();
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_reader_that_outlasts_the_waits_keeps_its_file_and_the_view_goes_on_in_a_copy()
    {
        using var folder = new TempFolder();
        await using var copy = Start(folder["journal"], folder["views"], "REPLACE");
        await copy.ShowAsync();
        var first = Assert.Single(copy.Files);
        await using var reader = await BeginReadingAsync(copy);

        foreach (var size in (int[])[17 * KiB, 20 * KiB, 1])
        {
            await copy.BookAsync("a", size);
            await copy.ShowAsync();
        }

        await Within.Eventually("the former log is deleted", () => !File.Exists($"{first}-wal"));
        Assert.Equal(("", "a=37889"), (await reader.ShowAsync(), await copy.ShowAsync()));
        Assert.Equal(3, copy.Handler.Seen.Count);
    }

    [SkippableFact]
    public async Task Neither_rows_nor_a_purge_take_the_space_that_the_journal_needs()
    {
        Skip.If(Obstacle.Value is not null, Obstacle.Value);
        using var disk = SmallDisk.InMemory(megabytes: 64);
        await using var copy = Start(disk.Data, $"{disk.Data}-views", "INSERT");
        for (var written = 0; written < 32; written += 4)
        {
            await copy.BookAsync("a", 4 * KiB);
            await copy.ShowAsync();
        }

        await new JournalClient(copy.Application.Client).PurgeViewsAsync(TimeSpan.Zero, default);
        await copy.FailsWithAsync("to rewrite the file, and the disk has");

        await copy.BookAsync("big", 30 * KiB);
        await copy.FailsWithAsync("disk is full, apart from its reserve");
        await copy.BookAsync("b", 1);
        Assert.Equal("a=32768", await copy.ShowStaleAsync());

        await copy.Journal.EraseAsync("big");
        Assert.Equal("a=32768 b=1", await copy.ShowAsync());
    }

    [SkippableFact]
    [Needs(Need.LongRun)]
    public async Task A_reader_that_never_ends_pauses_the_view_before_its_log_fills_the_disk()
    {
        Skip.If(Obstacle.Value is not null, Obstacle.Value);
        using var disk = SmallDisk.InMemory(megabytes: 32);
        await using var copy = Start(disk.Data, $"{disk.Data}-views", "REPLACE");
        await copy.ShowAsync();
        var written = 0;

        await using (await BeginReadingAsync(copy))
        {
            while (copy.Views.GetStatus(LedgerCopy.Name).Failure is null)
            {
                await copy.BookAsync("a", KiB / 2);
                written++;
                await Within.Eventually(
                    "it is stored or refused",
                    () => copy.Views.GetStatus(LedgerCopy.Name) is var status
                        && (status.Offset == written || status.Failure is not null));
            }

            await copy.FailsWithAsync("cannot start over while a query or a transaction is open");
            await copy.BookAsync("b", 1);
        }

        Assert.Equal($"a={written * KiB / 2} b=1", await copy.ShowAsync());
    }

    [SkippableFact]
    public async Task A_new_index_leaves_the_space_that_the_journal_needs_and_keeps_the_rows()
    {
        Skip.If(Obstacle.Value is not null, Obstacle.Value);
        using var disk = SmallDisk.InMemory(megabytes: 32);
        await using (var first = Copy())
        {
            first.Start().Handler.After = (amount, rows) =>
                rows.Database.ExecuteSqlAsync($"INSERT INTO Sums VALUES ({amount}, zeroblob(3000000))");
            for (var amount = 1; amount <= 4; amount++)
            {
                await first.BookAsync("a", amount);
                await first.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
            }
        }

        await using (var indexed = Copy().Start<IndexedLedger, Bookkeeper>())
        {
            await indexed.FailsWithAsync("The disk has no space for its new indexes");
            Assert.Equal(5L, await indexed.Application.WriteAsync("a", new Booked(1)));
        }

        await using var rolledBack = Copy().Start();
        await rolledBack.Views.WaitForEndAsync(LedgerCopy.Name, Patience.Limit);
        Assert.Single(rolledBack.Handler.Seen);

        LedgerCopy Copy() => new(At(disk.Data), $"{disk.Data}-views");
    }

    private static LedgerCopy Start(string journal, string views, string verb)
    {
        var copy = new LedgerCopy(At(journal), views);
        var key = verb == "REPLACE" ? "1" : "NULL";
        var sql = "CREATE TABLE IF NOT EXISTS Blobs(Id INTEGER PRIMARY KEY, Bytes);"
            + $"{verb} INTO Blobs VALUES ({key}, randomblob({{0}}))";
        copy.Handler.After = (amount, rows) => rows.Database.ExecuteSqlRawAsync(sql, amount * KiB);
        return copy.Start<SumBook, ErasingBookkeeper>();
    }

    private static async Task<SumBook> BeginReadingAsync(LedgerCopy copy)
    {
        var ledger = copy.Open();
        ledger.AllowStaleReads();
        await ledger.Database.BeginTransactionAsync();
        await ledger.ShowAsync();
        return ledger;
    }
}
