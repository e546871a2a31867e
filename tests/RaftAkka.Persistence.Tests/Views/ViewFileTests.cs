using Akka.Persistence;
using Akka.Persistence.Journal;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.JournalTesting;
using RaftAkka.Operations;
using RaftAkka.Persistence.Calls;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>A view's file through restarts, deploys, clean-ups, erases and restores.</summary>
[Needs(Need.RealTime)]
public sealed class ViewFileTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_restart_continues_the_file_a_new_release_builds_another_and_a_rollback_works()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1, 2);
            Assert.Equal("a=3", await first.ShowAsync());
            await first.Journal.PurgeAsync().WaitAsync(Patience.Limit);
        }

        await using (var unfinished = Copy())
        {
            unfinished.Handler.After = (_, _) => throw new InvalidOperationException("a bad release");
            await unfinished.Start(LedgerCopy.Options with { Version = 2 }).FailsWithAsync("a bad release");
            Assert.Equal(2, unfinished.Files.Length);
        }

        await using (var rolledBack = Copy().Start())
        {
            await rolledBack.BookAsync("a", 4);
            Assert.Equal("a=7", await rolledBack.ShowAsync());
            Assert.Equal([new Booked(4)], rolledBack.Handler.Seen);
        }

        await using var next = Copy().Start<WiderLedger, Bookkeeper>();
        Assert.Equal("a=7", await next.ShowAsync());
        Assert.Equal(3, next.Handler.Seen.Count);
        await Within.Eventually("the old file is removed", () => next.Files.Length == 1);
    }

    [SkippableFact]
    public async Task A_damaged_a_changed_and_a_lost_file_are_built_again()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not delete an open file.");
        Action<string>[] mishaps =
        [
            file => File.WriteAllBytes(file, File.ReadAllBytes(file)[..5000]),
            file => Run(file, "DROP TABLE Sums"),
            _ => Directory.Delete(_folder["views"], recursive: true),
        ];
        foreach (var (before, mishap) in mishaps.Index())
        {
            var copy = Copy().Start();
            await copy.BookAsync("a", 1);
            Assert.Equal($"a={before + 1}", await copy.ShowAsync());
            await copy.DisposeAsync();
            mishap(Assert.Single(copy.Files));
        }

        await using var running = Copy().Start();
        Assert.Equal("a=3", await running.ShowAsync());
        Directory.Delete(_folder["views"], recursive: true);
        await running.BookAsync("a", 1);
        Assert.Equal("a=4", await running.ShowAsync());

        Run(
            Assert.Single(running.Files),
            "PRAGMA writable_schema = ON; UPDATE sqlite_master SET rootpage = 999 WHERE name = 'Sums'; "
            + "PRAGMA schema_version = 99");
        await Assert.ThrowsAsync<SqliteException>(running.ShowAsync);
        Assert.Equal("a=4", await running.ShowAsync());
    }

    [Fact]
    public async Task A_clean_up_changes_no_view_also_after_an_export()
    {
        await using (var first = Copy().Start())
        {
            // The delete may come before the view has told the journal of itself.
            var answer = await first.Application.WriteAsync(
                "a", new Booked(1), new Booked(2), new Diary.Save("state"), new Booked(4),
                new Diary.Forget(2));

            Assert.IsType<DeleteMessagesSuccess>(answer);
            Assert.Equal(["state", new Booked(4)], await first.Application.RecoverAsync("a"));
            Assert.Equal("a=7", await first.ShowAsync());
            await new JournalExport(first.Application.System).ToFileAsync(_folder["export"]);
        }

        await using var moved = Copy("other");
        await JournalImport.FromFileAsync(moved.Application.System, _folder["export"]);
        var journal = new JournalClient(moved.Application.Client);
        Assert.Single(await journal.PurgeViewsAsync(TimeSpan.Zero, default));
        Assert.Equal("a=7", await moved.Start().ShowAsync());
        Assert.Equal(3, moved.Handler.Seen.Count);
    }

    [Fact]
    public async Task A_new_view_over_deleted_events_builds_only_if_it_accepts_the_gaps_or_reads_other_ids()
    {
        await using var copy = Copy();
        await copy.Application.WriteAsync("a", new Booked(1), new Booked(2), new Diary.Forget(1));
        await copy.BookAsync("b", 4);

        await copy.Start().FailsWithAsync("Events of \"a\" were deleted while no view kept them");
        Assert.Empty(copy.Files);
        Assert.Empty((await new JournalClient(copy.Application.Client).ListViewsAsync(default)).Holds);
        Assert.Equal(HealthStatus.Unhealthy, copy.Health);

        Assert.Equal("a=2 b=4", await ShowAsync("gaps", LedgerCopy.Options with { AcceptsGaps = true }));
        Assert.Equal("b=4", await ShowAsync("narrow", LedgerCopy.Options with { IdPrefixes = ["b"] }));

        await copy.Application.WriteAsync("b", new Tagged(new Booked(8), ["t"]));
        Assert.Equal(
            "b=8", await ShowAsync("tag", LedgerCopy.Options with { IdPrefixes = ["b"], Tag = "t" }));

        async Task<string> ShowAsync(string name, ViewOptions options)
        {
            var contexts = copy.Views.Start<SumBook, Bookkeeper>(name, _folder["views"], options);
            await using var ledger = contexts.CreateDbContext();
            return await ledger.ShowAsync();
        }
    }

    [Theory, InlineData(true), InlineData(false)]
    [Needs(Need.Sockets)]
    public async Task An_erase_reaches_a_view_that_was_down_and_a_purge_its_bytes(bool hasMethod)
    {
        await using (var first = Start())
        {
            await first.BookAsync("secret-id", 1);
            await first.BookAsync("b", 2);
            Assert.Equal("b=2 secret-id=1", await first.ShowAsync());
        }

        await JournalTool.Patient("--data", _folder["journal"]).LinesAsync("erase", "secret-id");
        await using var copy = Start();
        Assert.Equal("b=2", await copy.ShowAsync());
        Assert.Equal(hasMethod ? 0 : 1, copy.Handler.Seen.Count);

        await copy.Journal.PurgeAsync().WaitAsync(Patience.Limit);
        Assert.Equal("b=2", await copy.ShowAsync());
        Assert.Equal(hasMethod ? 0 : 1, copy.Handler.Seen.Count);
        var stored = Directory.GetFiles(_folder["views"], "*.db*", SearchOption.AllDirectories);
        Assert.DoesNotContain(stored, file => Has(file, "secret-id"u8));

        LedgerCopy Start() => hasMethod ? Copy().Start<SumBook, ErasingBookkeeper>() : Copy().Start();
    }

    [Fact]
    public async Task A_file_that_is_ahead_of_a_restored_journal_is_built_again()
    {
        await using (var first = Copy().Start())
        {
            await first.BookAsync("a", 1);
            Assert.Equal("a=1", await first.ShowAsync());
            var address = (await first.Application.Client.StatusAsync(Patience.Limit)).Servers[0].Address;
            await first.Application.Client.BackupAsync(address, _folder["backup"]);
            await first.BookAsync("a", 2);
            Assert.Equal("a=3", await first.ShowAsync());
        }

        Restoration.Run(_folder["backup"], _folder["restored"], new("restored"), new("n1"));
        await using var copy =
            new LedgerCopy($"{At(_folder["restored"])}cluster-id = restored", _folder["views"]);
        await copy.BookAsync("a", 4, 8);

        Assert.Equal("a=13", await copy.Start().ShowAsync());
    }

    [Fact]
    public async Task A_second_process_waits_for_the_folder_and_does_not_trust_the_file_of_another_journal()
    {
        await using var first = Copy().Start();
        await first.BookAsync("a", 1);
        Assert.Equal("a=1", await first.ShowAsync());
        await using var second = Copy("other").Start();
        await second.BookAsync("b", 2, 4);
        await second.FailsWithAsync("Each process needs a directory of its own");

        await first.DisposeAsync();

        Assert.Equal("b=6", await second.ShowAsync());
        await Assert.ThrowsAsync<ViewUnavailableException>(first.ShowStaleAsync);
    }

    public void Dispose() => _folder.Dispose();

    private static void Run(string file, string sql)
    {
        using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        connection.Open();
        using var command = new SqliteCommand(sql, connection);
        command.ExecuteNonQuery();
    }

    private static bool Has(string file, ReadOnlySpan<byte> text)
    {
        using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        using var bytes = new MemoryStream();
        stream.CopyTo(bytes);
        return bytes.ToArray().AsSpan().IndexOf(text) >= 0;
    }

    private LedgerCopy Copy(string journal = "journal") => new(At(_folder[journal]), _folder["views"]);
}
