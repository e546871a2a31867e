using RaftAkka.Hosting.Runtime;
using RaftAkka.Persistence;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Operating;

/// <summary>Three instances restore themselves to a position before an erase.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.LongRun)]
public sealed class RestoredShopTests : IAsyncLifetime, IDisposable
{
    private readonly OperatedShop _shop = new();

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _shop.StopAllAsync();

    public void Dispose() => _shop.Dispose();

    [Fact]
    public async Task No_group_is_restored_without_the_choice_and_every_server_applies_it()
    {
        Directory.CreateDirectory(_shop["backups"]);
        await StartAsync("");
        await _shop.AwaitVotersAsync(3);
        await _shop.Copy(0).WriteAsync(OperatedShop.Account, "secret");
        var position = (await _shop.Tool.LinesAsync("backups", "take"))[^1].Split(' ')[^1];
        await RaftPersistence.Get(_shop.Copy(0).System).EraseAsync(OperatedShop.Account);
        await _shop.Tool.LinesAsync("backups", "take");
        await _shop.StopAllAsync();
        foreach (var number in (int[])[0, 1, 2]) Directory.Delete(_shop.DirectoryOf(number), recursive: true);

        var restores = $"restore = \"{position}\", restore-paused = on";
        await StartAsync(restores);
        await Within.Eventually("both groups ask for the choice", CountRefusalsAsync, count => count == 2);
        await _shop.StopAllAsync();

        await StartAsync($"{restores}, later-erases = repeat");
        await _shop.AwaitVotersAsync(3);
        foreach (var number in (int[])[0, 1, 2])
        {
            await _shop.MakeLeaderAsync(number, _shop.Tool);
            var messages = RaftPersistence.Get(_shop.Copy(number).System).GetMessages();
            Assert.True((await messages.GetStatusAsync()).IsAllPaused);
            Assert.Empty(await _shop.Copy(number).RecoverAsync(OperatedShop.Account));
        }
    }

    private Task StartAsync(string restore)
    {
        var target = HoconPath.Quoted(_shop["backups"]);
        _shop.Hocon = $"akka.raft-cluster.backup {{\ntarget = {target}\nloss-max = 1 s\n{restore}\n}}";
        return _shop.StartAsync(0, 1, 2);
    }

    private async Task<int> CountRefusalsAsync()
    {
        var problems = await Task.WhenAll(
            from number in Enumerable.Range(0, 3)
            from server in NodeRuntime.Of(_shop.Copy(number).System).Servers
            select server.Health.WarningsAsync(Patience.Limit, default));
        return problems.Count(ofServer => ofServer.Any(problem => problem.Text.Contains("erases of 1 id")));
    }
}
