using Akka.Actor;
using Akka.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Settings;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.TestKit;
using RaftAkka.Tool.Up;
using RaftAkka.Views;
using static RaftAkka.JournalTesting.DiaryApplication;

namespace RaftAkka.Persistence.Tests.Views;

/// <summary>Views in a host, in the test kit, on clients, and in the tool.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class ViewSetupTests : IDisposable
{
    private readonly TempFolder _folder = new();

    [Fact]
    public async Task A_host_injects_the_context_and_the_test_kit_runs_the_view_in_its_own_directory()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddView<SumBook, Bookkeeper>("sums", _folder["unused"]);
        builder.Services.AddAkka("host", akka => akka
            .AddHocon(JournalTestKit.Config().WithFallback(Patience.Akka), HoconAddMode.Append)
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend));
        using var host = builder.Build();
        await host.StartAsync();
        var system = host.Services.GetRequiredService<ActorSystem>();

        await new DiaryApplication(system).WriteAsync("a", new Booked(1), new Booked(2));
        await JournalTestKit.Get(system).RunViewAsync("sums");

        await using var scope = host.Services.CreateAsyncScope();
        var ledger = scope.ServiceProvider.GetRequiredService<SumBook>();
        using (ledger.AllowStaleReads()) Assert.Equal("a=3", await ledger.ShowAsync());
        var report = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, report.Entries["raft-view-sums"].Status);
        Assert.False(Directory.Exists(_folder["unused"]));
        await host.StopAsync();
    }

    [Fact]
    public async Task A_delete_in_the_startup_of_Akka_waits_for_a_view_that_is_added_later()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services.AddAkka("host", akka => akka
            .AddHocon(JournalTestKit.Config().WithFallback(Patience.Akka), HoconAddMode.Append)
            .AddHocon("akka { loglevel = OFF, stdout-loglevel = OFF }", HoconAddMode.Prepend)
            .AddStartup(async (system, _) => Assert.IsType<Akka.Persistence.DeleteMessagesSuccess>(
                await new DiaryApplication(system).WriteAsync("a", new Booked(1), new Diary.Forget(1)))));
        builder.Services.AddView<SumBook, Bookkeeper>("sums", _folder["unused"]);
        using var host = builder.Build();
        await host.StartAsync();

        await using var scope = host.Services.CreateAsyncScope();
        Assert.Equal("a=1", await scope.ServiceProvider.GetRequiredService<SumBook>().ShowAsync());
        await host.StopAsync();
    }

    [Fact]
    public async Task A_client_reads_the_writes_of_another_copy_and_stale_rows_without_the_journal()
    {
        var address = $"127.0.0.1:{FreePorts.Find(1)[0]}";
        var (servers, tool) = ($"servers = \"{address}\"", JournalTool.Patient("--seed", address));
        await using var server = new LedgerCopy($"{At(_folder["n1"])}{servers}", _folder["first"]).Start();
        await new RaftAdminClient(server.Application.Client).InitAsync();
        await using (var client = new LedgerCopy(servers, _folder["second"]).Start())
        {
            for (var total = 1; total <= 5; total++)
            {
                await server.BookAsync("a", 1);
                Assert.Equal($"a={total}", await client.ShowAsync());
            }

            await Within.Eventually(
                "both copies are current", () => tool.LinesAsync("views", "list"),
                listed => listed.Count(line => line.Split('\t')[2] is "current" or "behind") == 2);
        }

        var lines = await tool.LinesAsync("views", "list");
        var stopped =
            lines.Single(line => line.Contains(_folder["second"], StringComparison.Ordinal)).Split('\t');
        Assert.Equal(["sums", "*"], stopped[..2]);
        await tool.FailsAsync(1, "within the last minute", "views", "remove", "sums", "*", "--last");

        var journal = new JournalClient(server.Application.Client);
        Assert.Contains(
            await journal.PurgeViewsAsync(TimeSpan.Zero, default),
            problem => problem.Contains($"views forget sums {stopped[3]}", StringComparison.Ordinal));
        await tool.LinesAsync("views", "forget", "sums", stopped[3]);
        await tool.LinesAsync("purge");

        await server.DisposeAsync();
        await using var alone = new LedgerCopy(servers, _folder["second"]).Start();
        Assert.Equal("a=5", await alone.ShowStaleAsync());
        await alone.FailsWithAsync("The journal has not answered");
    }

    [Fact]
    public async Task The_tool_removes_a_view_that_no_copy_runs()
    {
        await using (var copy = new LedgerCopy(At(_folder["journal"]), _folder["views"]).Start())
            await copy.ShowAsync();
        var tool = JournalTool.Patient("--data", _folder["journal"]);
        var copyId = Assert.Single(await tool.LinesAsync("views", "list")).Split('\t')[3];
        await tool.LinesAsync("views", "forget", "sums", copyId);

        await tool.FailsAsync(1, "add --last", "views", "remove", "sums", "*");
        await tool.LinesAsync("views", "remove", "sums", "*", "--last");

        Assert.Empty(await tool.LinesAsync("views", "list"));
    }

    [Fact]
    public async Task Mistakes_are_listed_at_the_start()
    {
        await using var copy = new LedgerCopy("", _folder["views"]);
        var options = new ViewOptions { Version = -1, IdPrefixes = [""], QueryTimeout = TimeSpan.Zero };

        var refusal = Assert.Throws<RaftConfigurationException>(
            () => copy.Views.Start<OwnLedger, Bookkeeper>("no name", "", options));

        Assert.Equal(7, refusal.Mistakes.Count);
        Assert.Contains("OwnLedger chooses its database", refusal.Mistakes[^1], StringComparison.Ordinal);
        var generated = Assert.Throws<RaftConfigurationException>(
            () => copy.Views.Start<NumberedLedger, Bookkeeper>("sums", "views"));
        Assert.Contains("The key Note.Id is generated", generated.Mistakes[^1], StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(
            () => new ServiceCollection().AddDbContext<SumBook>()
                .AddView<SumBook, Bookkeeper>("sums", "views"));
    }

    public void Dispose() => _folder.Dispose();

    internal sealed record Note(Guid Id);

    internal sealed class NumberedLedger(DbContextOptions<NumberedLedger> options) : SumBook(options)
    {
        public DbSet<Note> Notes => Set<Note>();
    }

    internal sealed class OwnLedger(DbContextOptions<OwnLedger> options) : SumBook(options)
    {
        protected override void OnConfiguring(DbContextOptionsBuilder optionsBuilder) =>
            optionsBuilder.UseSqlite("Data Source=:memory:");
    }
}
