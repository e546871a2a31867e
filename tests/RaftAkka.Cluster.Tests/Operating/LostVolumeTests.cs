using RaftAkka.Hosting.Runtime;
using RaftAkka.JournalTesting;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>An application in production, with a single server on loopback and no backup target.</summary>
[Needs(Need.RealTime | Need.Sockets)]
public sealed class LostVolumeTests : IAsyncLifetime, IDisposable
{
    private const string Opened = "opened";

    private readonly OperatedShop _shop = new() { Servers = 1, Environment = "Production" };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task A_forgotten_permit_keeps_the_data_and_founds_nothing_without_it()
    {
        _shop.Hocon = PermitFor(days: 1);
        await _shop.StartAsync(0);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        await _shop.StopAsync(0);

        _shop.Hocon = $"{PermitFor(days: -1)}\nakka.raft-cluster.auto-initialize = on";
        await _shop.StartAsync(0);
        Assert.Equal([Opened], await _shop.Copy(0).RecoverAsync(OperatedShop.Account));
        await _shop.StopAsync(0);

        Directory.Delete(_shop.DirectoryOf(0), recursive: true);
        await _shop.StartAsync(0);
        await AwaitProblemAsync("has expired");

        // A restart finds the files of the waiting servers, which are no data.
        await _shop.StopAsync(0);
        await _shop.StartAsync(0);
        await AwaitProblemAsync($"'raftakka-journal init --cluster shop --seed {_shop.Addresses[0]}'");
        var init = await _shop.Tool.RunAsync("init", "--cluster", "shop");
        Assert.Contains("ok, bootstrapped cluster shop", init.Error, StringComparison.Ordinal);
        Assert.Empty(await _shop.Copy(0).RecoverAsync(OperatedShop.Account));
    }

    [Fact]
    public async Task A_restored_file_needs_no_permit_although_it_lacks_the_leases()
    {
        _shop.Hocon = PermitFor(days: 1);
        await _shop.StartAsync(0);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, Opened);
        await _shop.Tool.LinesAsync("backup", _shop["friday.backup"]);
        await _shop.StopAsync(0);
        Directory.Delete(_shop.DirectoryOf(0), recursive: true);

        await new JournalTool().LinesAsync(
            "restore", _shop["friday.backup"], "--data", _shop.DirectoryOf(0), "--id", "127.0.0.1");
        _shop.Hocon = "akka {}";
        await _shop.StartAsync(0);

        await _shop.AwaitVotersAsync(1);
        Assert.Equal([Opened], await _shop.Copy(0).RecoverAsync(OperatedShop.Account));
    }

    private static string PermitFor(int days) =>
        $"akka.raft-cluster.initialize-until = {DateTime.UtcNow.AddDays(days):yyyy-MM-dd}";

    private async Task AwaitProblemAsync(string text)
    {
        foreach (var server in NodeRuntime.Of(_shop.Copy(0).System).Servers)
            await Within.Eventually(
                $"it says {text}", () => server.Health.WarningsAsync(Patience.Limit, default),
                problems => problems.Any(problem => problem.Text.Contains(text, StringComparison.Ordinal)));
    }
}
