using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Up;
using RaftAkka.Views;
using RaftAkka.Views.Following;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>An operator takes a view past a bad event.</summary>
[Needs(Need.RealTime)]
public sealed class ViewSkipTests : IDisposable
{
    private const int Bad = 100;
    private const string Command = "'raftakka-journal views skip sums 2'";

    private static readonly ViewOptions NewCode = LedgerCopy.Options with { Version = 2 };

    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_skip_ends_a_long_back_off_and_a_later_build_does_not_try_the_event()
    {
        await using (var copy = Failing(Copy()))
        {
            await copy.BookAsync("a", 1, Bad, 2);
            var hour = TimeSpan.FromHours(1);
            await copy.Start(LedgerCopy.Options with { MinBackoff = hour, MaxBackoff = hour })
                .FailsWithAsync(Command);

            await copy.Views.SkipAsync("sums", 2);

            Assert.Equal("a=3", await copy.ShowAsync());
            Assert.Equal(HealthStatus.Healthy, copy.Health);
            Assert.EndsWith(
                "It skips the event at offset 2.", copy.Views.CheckHealth("sums").Description,
                StringComparison.Ordinal);
        }

        await using (var restarted = Copy().Start())
        {
            Assert.Equal("a=3", await restarted.ShowAsync());
            Assert.Empty(restarted.Handler.Seen);
        }

        await using var later = Copy(views: "later").Start();
        Assert.Equal("a=3", await later.ShowAsync());
    }

    [Fact]
    public async Task New_code_that_handles_the_event_has_it_and_the_later_ones_and_a_rollback_skips_again()
    {
        await SkipBadEventAsync(laterEvents: true);

        await using (var mended = Copy().Start(NewCode))
        {
            Assert.Equal("a=103", await mended.ShowAsync());
            Assert.DoesNotContain(
                "skips", mended.Views.CheckHealth("sums").Description, StringComparison.Ordinal);
        }

        await using var rolledBack = Copy().Start();
        Assert.Equal("a=1", await rolledBack.ShowAsync());
    }

    [Fact]
    public async Task New_code_that_still_fails_skips_the_event_by_itself_but_no_other()
    {
        await SkipBadEventAsync();
        await using var next = Failing(Copy()).Start(NewCode);

        Assert.Equal("a=3", await next.ShowAsync());
        Assert.Equal(ViewSkips.AttemptsMax, next.Handler.Seen.Count(new Booked(Bad).Equals));

        await next.BookAsync("a", Bad);
        await next.FailsWithAsync("'raftakka-journal views skip sums 4'");
    }

    [Theory]
    [InlineData("full disk"), InlineData("caught full disk"), InlineData("I/O")]
    public async Task New_code_does_not_skip_for_a_failure_that_passes(string cause)
    {
        await SkipBadEventAsync();
        await using var next = Copy();
        var failures = 0;
        next.Handler.After = (amount, rows) =>
            amount == Bad && ++failures <= 2 * ViewSkips.AttemptsMax ? FailAsync(rows) : Task.CompletedTask;

        Assert.Equal("a=103", await next.Start(NewCode).ShowAsync());

        async Task FailAsync(SumBook rows)
        {
            if (cause == "I/O") throw new InvalidOperationException("wrapped", new IOException("not now"));

            rows.Add(new Sum { Id = new string('x', 100_000) });
            await rows.Database.ExecuteSqlRawAsync("PRAGMA max_page_count = 1");
            if (cause == "full disk") return;

            await Assert.ThrowsAsync<DbUpdateException>(() => rows.SaveChangesAsync());
            throw new InvalidOperationException("the handler hides the cause");
        }
    }

    [Fact]
    public async Task A_skip_covers_the_later_events_of_its_id_in_batches_until_that_is_erased()
    {
        await using var copy = Failing(Copy());
        await copy.BookAsync("a", 1, Bad, 2);
        await copy.BookAsync("b", 4, 8);
        await copy.Start<SumBook, BatchHandlerTests.BatchKeeper>().FailsWithAsync(Command);

        await copy.Views.SkipAsync("sums", 2, laterEvents: true);
        await copy.BookAsync("a", 16);
        Assert.Equal("a=1 b=12", await copy.ShowAsync());

        await copy.Journal.EraseAsync("a");
        Assert.Equal("b=12", await copy.ShowAsync());
        await copy.BookAsync("a", 32);
        Assert.Equal("a=32 b=12", await copy.ShowAsync());
    }

    [Fact]
    public async Task Adding_the_later_events_to_a_skip_removes_those_that_were_handled()
    {
        await SkipBadEventAsync();
        await using var copy = Copy().Start();

        await copy.Views.SkipAsync("sums", 2, laterEvents: true);

        Assert.Equal("a=1", await copy.ShowAsync());
    }

    [Fact]
    public async Task A_skip_ends_a_handler_that_hangs()
    {
        await using var copy = Copy();
        await copy.BookAsync("a", 1, Bad, 2);
        copy.Handler.After =
            (amount, _) => amount == Bad ? new TaskCompletionSource().Task : Task.CompletedTask;
        await copy.Start(LedgerCopy.Options with { MaxLag = TimeSpan.FromMilliseconds(1) })
            .FailsWithAsync(Command);

        await copy.Views.SkipAsync("sums", 2);

        Assert.Equal("a=3", await copy.ShowAsync());
    }

    [Theory]
    [InlineData(false), InlineData(true)]
    [Needs(Need.RealTime | Need.LongRun)]
    public async Task New_code_that_still_hangs_skips_the_event_by_itself(bool hasTimeout)
    {
        await SkipBadEventAsync();
        await using var next = Copy();
        next.Handler.After =
            (amount, _) => amount == Bad ? new TaskCompletionSource().Task : Task.CompletedTask;

        next.Start(NewCode with { HandlerTimeout = hasTimeout ? TimeSpan.FromSeconds(2) : null });

        Assert.Equal("a=3", await next.ShowAsync());
    }

    [Fact]
    public async Task An_export_has_the_skips()
    {
        await SkipBadEventAsync();
        await using (var source = Copy())
            await new JournalExport(source.Application.System).ToFileAsync(_folder["export"]);

        await using var moved = Copy(journal: "other", views: "moved");
        await JournalImport.FromFileAsync(moved.Application.System, _folder["export"]);

        Assert.Equal("a=3", await moved.Start().ShowAsync());
    }

    [Fact]
    [Needs(Need.RealTime | Need.Sockets)]
    public async Task The_tool_skips_an_event_also_on_a_copy_that_had_handled_it()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var (servers, tool) = ($"servers = \"{address}\"", JournalTool.Patient("--seed", address));
        await using var lucky = new LedgerCopy($"{At(_folder["n1"])}{servers}", _folder["first"]).Start();
        await new RaftAdminClient(lucky.Application.Client).InitAsync();
        await using var stuck = Failing(new LedgerCopy(servers, _folder["second"])).Start();
        await lucky.BookAsync("a", 1, Bad, 2);
        Assert.Equal("a=103", await lucky.ShowAsync());
        await Within.Eventually(
            "the tool names the command", () => tool.LinesAsync("views", "list"),
            lines => lines.Any(line => line.Contains(Command, StringComparison.Ordinal)));

        await tool.FailsAsync(1, "no event at offset 9. Nothing was skipped", "views", "skip", "sums", "9");
        await tool.FailsAsync(1, "no view 'other'", "views", "skip", "other", "2");
        await tool.FailsAsync(2, "invalid offset", "views", "skip", "sums", "0");
        await tool.LinesAsync("views", "skip", "sums", "2");

        Assert.Equal("a=3", await stuck.ShowAsync());
        Assert.Equal("a=3", await lucky.ShowAsync());
        var listed = Assert.Single(await tool.LinesAsync("views", "skipped", "sums"));
        Assert.Matches("^2\ta\t2\t[^\t]+\tno\tskipped$", listed);
    }

    public void Dispose() => _folder.Dispose();

    private static LedgerCopy Failing(LedgerCopy copy)
    {
        copy.Handler.After =
            (amount, _) => amount == Bad ? throw new InvalidOperationException("bad") : Task.CompletedTask;
        return copy;
    }

    private LedgerCopy Copy(string journal = "journal", string views = "views") =>
        new(At(_folder[journal]), _folder[views]);

    private async Task SkipBadEventAsync(bool laterEvents = false)
    {
        await using var copy = Failing(Copy());
        await copy.BookAsync("a", 1, Bad, 2);
        await copy.Start().FailsWithAsync(Command);
        await copy.Views.SkipAsync("sums", 2, laterEvents);
        Assert.Equal(laterEvents ? "a=1" : "a=3", await copy.ShowAsync());
    }
}
