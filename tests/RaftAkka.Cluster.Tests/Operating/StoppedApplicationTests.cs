using RaftAkka.Backups;
using RaftAkka.Cluster.Tests.Layouts;
using RaftAkka.JournalTesting;
using RaftAkka.Operations;
using RaftAkka.Targets;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>An operator gives raftakka-journal one directory of an application.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class StoppedApplicationTests : IAsyncLifetime, IDisposable
{
    private static readonly object Opened = Site.Deposit;

    private readonly OperatedShop _shop = new();
    private readonly JournalTool _tool = new();

    private string First => _shop.DirectoryOf(0);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task A_recovery_checks_both_groups_first_and_finishes_what_an_interrupted_one_has_left()
    {
        await _shop.StartAsync(0, 1, 2);
        await _shop.AwaitVotersAsync(3);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        await _shop.MakeLeaderAsync(0, _shop.Tool);
        await _shop.StopAsync(0, 1, 2);
        var (journal, leases) = (Path.Combine(First, "journal"), Path.Combine(First, "leases"));

        var asked = await _tool.RunAsync("recover", "--data", First);
        Assert.Equal((2, 3, 2), (asked.Status, Parts(asked.Error, "Removed"), Parts(asked.Error, "--yes")));
        await _tool.FailsAsync(2, $"Give --data {First} ", "recover", "--data", journal, "--yes");
        await _tool.FailsAsync(
            2, "not doubtful. 'raftakka-journal status'", "recover", "--data", First, "--end-doubt", "--yes");
        Directory.Move(leases, _shop["away"]);
        Directory.CreateDirectory(leases);
        await _tool.FailsAsync(2, "Nothing was changed.", "recover", "--data", First, "--yes");
        Assert.Equal(3, DataDirectory.Inspect(journal).Members!.Members.Length);
        Directory.Delete(leases);
        Directory.Move(_shop["away"], leases);

        await _tool.FailsAsync(2, "Removed", "recover", "--data", First, "--group", "leases");
        await Site.Raftakka.FailsAsync(0, "covers both.", "recover", "--data", journal, "--yes");
        var recovered = DataDirectory.Inspect(journal).Last;
        await _tool.LinesAsync("recover", "--data", First, "--yes");
        Assert.Equal(recovered, DataDirectory.Inspect(journal).Last);
        Assert.Equal(3, Parts(string.Join('\n', await _tool.LinesAsync("inspect", First)), "VALID"));

        // The lost copies come back with empty directories.
        Directory.Delete(_shop.DirectoryOf(1), recursive: true);
        _shop.Hocon = "akka.raft-cluster.healing.replace-empty = on";
        await _shop.StartAsync(0, 1);
        await _shop.AwaitVotersAsync(2);
        Assert.Equal([Opened], await _shop.Copy(1).RecoverAsync(OperatedShop.Account));
    }

    [Fact]
    public async Task An_application_starts_with_the_data_of_a_restored_file()
    {
        var file = _shop["friday.backup"];
        _shop.Servers = 1;
        await _shop.StartAsync(0);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        await _shop.Tool.LinesAsync("backup", file);
        await _shop.StopAsync(0);
        string[] restore = ["restore", file, "--cluster", "shop-2", "--data"];

        Directory.Delete(Path.Combine(First, "journal"), recursive: true);
        await _tool.FailsAsync(2, "leases has data of cluster shop,", [.. restore, First]);
        Directory.Delete(First, recursive: true);
        for (var copy = 0; copy < 3; copy++)
        {
            var ended = await _tool.RunAsync([.. restore, _shop.DirectoryOf(copy), "--id", $"n{copy + 1}"]);
            Assert.Equal(0, ended.Status);
            Assert.Contains("has 'dns:', run 'raftakka-journal init'", ended.Error, StringComparison.Ordinal);
        }

        (_shop.Servers, _shop.Hocon) = (3, "akka.raft-cluster.cluster-id = shop-2");
        await _shop.StartAsync(0, 1, 2);
        await _shop.AwaitVotersAsync(3);
        Assert.Equal([Opened], await _shop.Copy(2).RecoverAsync(OperatedShop.Account));

        // The journal's servers have the ids of the restore, and those of the leases have derived ones.
        await _shop.Tool.LinesAsync("member", "remove", "n3");
        await _shop.AwaitVotersAsync(2);

        await _tool.LinesAsync([.. restore, _shop["alone"], "--plain"]);
        await using var alone = Site.Plain(_shop["alone"], "cluster-id = shop-2");
        Assert.Equal([Opened], await alone.RecoverAsync(OperatedShop.Account));
    }

    [Fact]
    public async Task A_file_comes_back_under_its_old_name_with_the_settings_of_production()
    {
        var file = _shop["friday.backup"];
        _shop.Hocon = BackupsIn("old");
        await _shop.StartAsync(0, 1, 2);
        await _shop.AwaitVotersAsync(3);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        await _shop.Tool.LinesAsync("backup", file);
        await _shop.StopAllAsync();
        for (var copy = 0; copy < 3; copy++) Directory.Delete(_shop.DirectoryOf(copy), recursive: true);

        var restore = await _tool.RunAsync("restore", file, "--data", First, "--id", _shop.IdOf(0));
        Assert.Contains("give the application a new backup target", restore.Error, StringComparison.Ordinal);
        Assert.Contains("If auto-initialize is off", restore.Error, StringComparison.Ordinal);

        _shop.Hocon = $"{BackupsIn("new")}\nakka.raft-cluster.auto-initialize = off";
        var started = _shop.StartAsync(0, 1, 2);
        await Within.Eventually(
            "the leases are founded", () => _shop.Tool.RunAsync("init", "--cluster", "shop"),
            ended => ended.Status == 0);
        await started;
        await _shop.AwaitVotersAsync(3);
        Assert.Equal([Opened], await _shop.Copy(2).RecoverAsync(OperatedShop.Account));

        string BackupsIn(string folder) =>
            $"akka.raft-cluster.backup.target = {HoconPath.Quoted(_shop[folder])}";
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task An_application_starts_with_the_data_of_a_target(bool isOneByOne)
    {
        var target = _shop["backups"];
        _shop.Servers = 1;
        _shop.Hocon = $"akka.raft-cluster.backup {{ loss-max = 1 s, target = {HoconPath.Quoted(target)} }}";
        await _shop.StartAsync(0);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        var now = DateTimeOffset.UtcNow;
        await Within.Eventually("both are backed up", () => Reach("raft") && Reach("leases"));
        await _shop.StopAsync(0);
        Directory.Delete(First, recursive: true);

        string[] restore = ["restore", target, "--data", First];
        if (isOneByOne)
            await _tool.FailsAsync(0, "restore it with --group leases.", [.. restore, "--group", "raft"]);
        await _tool.LinesAsync(isOneByOne ? [.. restore, "--group", "leases"] : restore);

        await _shop.StartAsync(0);
        Assert.Equal([Opened], await _shop.Copy(0).RecoverAsync(OperatedShop.Account));

        bool Reach(string group) => BackupCatalogue.Read(new FolderTarget(target), new(group), default)
            .Ranges.Any(range => range.Until > now);
    }

    private static int Parts(string text, string separator) => text.Split(separator).Length;
}
