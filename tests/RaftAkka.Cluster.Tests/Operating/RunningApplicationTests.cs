using System.Text.Json.Nodes;
using RaftAkka.JournalTesting;
using RaftAkka.Persistence.Calls;
using RaftAkka.Persistence.Views;
using RaftAkka.Testing;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Cluster;
using RaftAkka.Views;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>An operator gives raftakka-journal one address of an application.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class RunningApplicationTests : IAsyncLifetime, IDisposable
{
    private const string OldCopy = "5f0c9a17e2d3", GoneCopy = "0123456789ab";

    private readonly OperatedShop _shop = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task One_removal_covers_both_groups_and_the_views_of_that_server_and_no_others()
    {
        await _shop.StartAsync(0, 1, 2);
        await _shop.AwaitVotersAsync(3);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, "opened");

        var raftakka = new JournalTool(
            "--seed", _shop.Addresses[0], "--cluster", "shop", "--timeout", PatientApplication.ToolTimeout)
        {
            Program = (console, _) => new(console, new(RaftCommands.ConnectAsync, null!, null!, null!)),
        };
        await raftakka.FailsAsync(0, "'raftakka-journal member' covers both groups.", "member", "list");

        // Release 0.4.0 has reported the folder of the third copy, and one of a machine that is gone.
        await StartViewAsync(0);
        await ReportAsOldReleaseAsync(OldCopy, GoneCopy);
        Directory.CreateDirectory(_shop["views-2/view-sums"]);
        await File.WriteAllTextAsync(_shop["views-2/view-sums/copy-id"], OldCopy);
        await StartViewAsync(2);
        await Within.Eventually(
            "the third copy names its server", CopiesAsync,
            ids => ids.Contains($"{OldCopy}.{_shop.IdOf(2)}") && !ids.Contains(OldCopy));

        var removal = string.Join('\n', await _shop.Tool.LinesAsync("member", "remove", _shop.IdOf(2)));

        await _shop.AwaitVotersAsync(2);
        Assert.Contains($"of {_shop.IdOf(2)}, at {_shop.Addresses[2]}", removal, StringComparison.Ordinal);
        Assert.Contains(_shop["views-2/view-sums"], removal, StringComparison.Ordinal);
        Assert.DoesNotContain(_shop["views-0"], removal, StringComparison.Ordinal);
        Assert.Contains($"sums {GoneCopy}, at ", removal, StringComparison.Ordinal);

        // The removed copy reports once more before it stops.
        await _shop.StopAsync(2);
        await ReportAsOldReleaseAsync($"{OldCopy}.{_shop.IdOf(2)}");
        var journal = new JournalClient(_shop.Copy(0).Client);
        var removed = await RemovedCopy.FindAsync(_shop.Copy(0).Client, journal, default);
        await _shop.Tool.LinesAsync("views", "forget", "sums", GoneCopy, "--cluster", "shop");

        // A copy that reports during a purge still runs, and has to confirm it.
        await ReportAsOldReleaseAsync($"{OldCopy}.{_shop.IdOf(2)}");
        Assert.Contains(
            await journal.PurgeViewsAsync(TimeSpan.Zero, default, removed),
            problem => problem.Contains(OldCopy, StringComparison.Ordinal));
        var purge = await _shop.Tool.RunAsync("purge", "--cluster", "shop");
        Assert.True(purge.Status == 0, purge.Error);
        Assert.Contains("Not covered: the view 'sums' of the removed", purge.Error, StringComparison.Ordinal);

        await _shop.Tool.LinesAsync("member", "remove", _shop.IdOf(2));
        Assert.EndsWith(_shop.IdOf(0), Assert.Single(await CopiesAsync()), StringComparison.Ordinal);

        // The second copy is lost, too.
        await _shop.StopAsync(1);
        var outage = await Within.Eventually(
            "both groups lack a quorum",
            () => new JournalTool("--seed", _shop.Addresses[0]).RunAsync("status"),
            status => status.Out.Split("NO QUORUM").Length == 3);
        Assert.Equal(3, outage.Status);
    }

    [Fact]
    public async Task A_removal_from_one_group_does_not_advise_deleting_the_data_of_the_other()
    {
        _shop.Servers = 1;
        await _shop.StartAsync(0);
        await _shop.AwaitVotersAsync(1);
        await _shop.Tool.LinesAsync("member", "add", "--replica", "n9", _shop.Addresses[1]);

        var half = await _shop.Tool.RunAsync("member", "remove", "n9", "--group", "leases");
        var whole = await _shop.Tool.RunAsync("member", "remove", "n9");

        Assert.Contains("n9 is removed from group leases. Keep it", half.Out, StringComparison.Ordinal);
        Assert.Contains("n9 is removed. Stop it", whole.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_change_that_one_group_refuses_says_so_and_can_be_repeated()
    {
        _shop.Servers = 1;
        await _shop.StartAsync(0);
        await _shop.AwaitVotersAsync(1);
        await _shop.Tool.LinesAsync(
            "member", "add", "--replica", "n8", _shop.Addresses[1], "--group", "leases");
        string[] addition = ["member", "add", "--replica", "n9", _shop.Addresses[1]];

        var half = await _shop.Tool.RunAsync(addition);
        await _shop.Tool.LinesAsync("member", "remove", "n8", "--group", "leases");
        var whole = await _shop.Tool.RunAsync(addition);

        Assert.Equal((1, 0), (half.Status, whole.Status));
        Assert.Matches("only one group.\ngroup raft: done.\ngroup leases: .*n8.*\nRepeat", half.Error);
        Assert.Equal(3, whole.Out.Split(_shop.Addresses[1]).Length);
    }

    [Fact]
    public async Task The_tool_finds_a_renamed_journal_and_checks_a_name_that_it_is_given()
    {
        _shop.Servers = 1;
        _shop.Hocon = "akka.persistence.journal.raft.group = events";
        await _shop.StartAsync(0);
        var tool = new JournalTool("--seed", _shop.Addresses[0]);

        var status = await Within.Eventually(
            "both groups serve", () => tool.RunAsync("status", "--json"), found => found.Status == 0);

        Assert.Equal(["events of shop", "leases of shop"], GroupsIn(status.Out));
        var leases = await _shop.Tool.LinesAsync("status", "--json", "--group", "leases");
        Assert.Equal(["leases of shop"], GroupsIn(leases[0]));
        await _shop.Tool.FailsAsync(
            1, "of cluster 'shop'", "status", "--group", "events", "--cluster", "other");
        await _shop.Tool.FailsAsync(1, "of cluster 'shop'", "erase", "account", "--group", "events");
    }

    [Fact]
    public async Task Over_tls_one_command_bootstraps_both_groups_and_one_adds_a_server()
    {
        var certificates = new CertificateDirectory(_shop["tls"], TimeProvider.System);
        certificates.CreateAuthority("shop", TimeSpan.FromDays(90));
        certificates.Issue("all", ["127.0.0.1"], TimeSpan.FromDays(90));
        var tls = $$"""
            tls { enabled = on, directory = {{HoconPath.Quoted(certificates.Path)}}
              authorities = [ca.pem], certificate = all.pem, key = all.key
              access = [{ names = ["CN=all"], roles = [peer, read, write, admin] }] }
            """;
        await File.WriteAllTextAsync(_shop["client.conf"], $"raft {{ {tls} }}");
        var tool = new JournalTool(
            "--config", _shop["client.conf"], "--seed", _shop.Addresses[0],
            "--timeout", PatientApplication.ToolTimeout);
        (_shop.Servers, _shop.Hocon) = (1, $"akka.raft-cluster {{ auto-initialize = off\n{tls} }}");
        await _shop.StartAsync(0);

        var init = await tool.RunAsync("init", "--cluster", "shop");
        Assert.Contains("ok, bootstrapped group leases", init.Error, StringComparison.Ordinal);

        await tool.LinesAsync("member", "add", "--no-wait", _shop.IdOf(1), _shop.Addresses[1]);
        _shop.Servers = 2;
        await _shop.StartAsync(1);

        // The leader refuses another change while it promotes the new server.
        await _shop.AwaitVotersAsync(2, tool);
        await tool.LinesAsync("member", "add", _shop.IdOf(1), _shop.Addresses[1]);
        var moved = await _shop.MakeLeaderAsync(1, tool);

        Assert.Equal(3, moved.Split($"{_shop.IdOf(1)} is ").Length);
    }

    [Fact]
    public async Task A_journal_alone_is_one_group_and_silence_is_none()
    {
        var silent = new JournalTool("--seed", _shop.Addresses[0], "--timeout", "100ms");
        await silent.FailsAsync(3, "No server answers here.", "member", "remove", "n1");
        Assert.Contains("\"groupsKnown\":false", (await silent.RunAsync("status", "--json")).Out);

        await using var journal = DiaryApplication.Start(
            DiaryApplication.At(_shop["journal"])
            + $$"""id = n1, members = [{ id = n1, address = "{{_shop.Addresses[0]}}" }]""");
        await journal.WriteAsync(OperatedShop.Account, "opened");

        var status = await _shop.Tool.RunAsync("status", "--json");

        Assert.Equal((0, ""), (status.Status, status.Error));
        Assert.Equal(["raft of journal"], GroupsIn(status.Out));
        await _shop.Tool.FailsAsync(1, "'n9' is not a member", "member", "remove", "n9");
    }

    private static IEnumerable<string> GroupsIn(string json) =>
        JsonNode.Parse(json)!["groups"]!.AsArray().Select(one => $"{one!["group"]} of {one["cluster"]}");

    private Task StartViewAsync(int copy)
    {
        var views = RaftViews.Get(_shop.Copy(copy).System);
        views.Start<SumBook, Bookkeeper>("sums", _shop[$"views-{copy}"]);
        return views.WaitForEndAsync("sums", Patience.Limit);
    }

    private async Task ReportAsOldReleaseAsync(params string[] copies)
    {
        var journal = new JournalClient(_shop.Copy(0).Client);
        foreach (var copy in copies)
        {
            var report = new CopyReport($"machine:/{copy}", new ViewSelection([], []).Encode());
            var id = System.Text.Encoding.ASCII.GetBytes(copy);
            await journal.ExecuteAsync(new ReportCopy("sums"u8.ToArray(), id, report, false), default);
        }
    }

    private async Task<List<string>> CopiesAsync() =>
        (await new JournalClient(_shop.Copy(0).Client).ListViewsAsync(default)).Copies
        .ConvertAll(copy => copy.Id);
}
