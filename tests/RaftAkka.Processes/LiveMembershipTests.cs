using System.Text.Json;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary>Servers come and go while a cluster of real processes serves.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class LiveMembershipTests : IDisposable
{
    // Enough that the cluster serves, and not just answers what was under way.
    private const int Some = 50;

    private readonly TempFolder _folder = new();
    private int _steps;

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_cluster_grows_from_one_server_to_five_and_shrinks_to_one_under_load()
    {
        using var up = await UpAsync(nodes: 1);
        await using var client = new TestClient(_folder["client.conf"]);
        var recorder = new Recorder(client.Keys);

        var history = await recorder.DuringAsync(async () =>
        {
            for (var server = 2; server <= 5; server++) await AddAsync(up, recorder, $"n{server}");
            Assert.Equal(["n1", "n2", "n3", "n4", "n5"], await VotersAsync());
            for (var server = 1; server <= 4; server++) await RemoveAsync(up, recorder, $"n{server}");
        });

        Assert.Equal(["n5"], await VotersAsync());
        AssertHistory.IsLinearizable(history);
        await EndedAsync(up);
    }

    [Fact, Needs(Need.LongRun)]
    public async Task All_servers_are_replaced_under_load_and_removed_ones_do_no_harm()
    {
        using var up = await UpAsync(nodes: 3);
        await using var client = new TestClient(_folder["client.conf"]);
        var recorder = new Recorder(client.Keys);
        for (var server = 1; server <= 3; server++) KeepFile($"n{server}");

        var history = await recorder.DuringAsync(async () =>
        {
            for (var server = 1; server <= 3; server++)
            {
                await AddAsync(up, recorder, $"n{server + 3}");
                await RemoveAsync(up, recorder, $"n{server}");
            }

            for (var server = 1; server <= 3; server++)
            {
                using var left = RunningTool.Start("node", _folder[$"n{server}-left.conf"]);
                await recorder.SlowUntilAsync(left.ComplainsAsync("starting RaftAkka"));
                await left.ComplainsAsync("was removed from the cluster");
                await recorder.MoreAcknowledgedAsync(Some);
            }
        });

        Assert.Equal(["n4", "n5", "n6"], await VotersAsync());
        AssertHistory.IsLinearizable(history);
        await EndedAsync(up);
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_removed_server_that_starts_again_learns_of_its_removal()
    {
        Patient.PrepareUp(_folder.Path, nodes: 3);
        using var up = await UpAsync(nodes: 3);
        await using var client = new TestClient(_folder["client.conf"]);
        KeepFile("n1");
        up.Type("kill n1", "remove n1", "get done");   // The server is down, and misses its removal.
        await up.ComplainsAsync("done: no such key");
        var before = await client.SettledAsync();

        using var left = RunningTool.Start("node", _folder["n1-left.conf"]);
        await left.ComplainsAsync("was removed from the cluster");

        await client.Keys.PutAsync("key", "value");
        var after = await client.SettledAsync();
        Assert.Equal((before.Leader, before.Term), (after.Leader, after.Term));
        Assert.DoesNotContain(after.Servers, server => server.Server?.Value == "n1");
        await EndedAsync(up);
    }

    [Fact]
    [Needs(Need.LongRun)]
    public async Task A_server_with_lost_data_is_refused_until_it_is_replaced()
    {
        using var up = await UpAsync(nodes: 3);
        await using var client = new TestClient(_folder["client.conf"]);
        await client.Keys.PutAsync("key", "value");
        up.Type("kill n2", "get done");
        await up.ComplainsAsync("done: no such key");
        Directory.Delete(_folder["n2"], recursive: true);

        using (var wiped = RunningTool.Start("node", _folder["n2.conf"]))
        {
            await wiped.ComplainsAsync("knows this server with another disk than");
            Assert.Equal("value", (await client.Keys.GetAsync("key"))?.ValueText);
            await wiped.KillAsync();
        }

        up.Type("remove n2", "add", "get again");
        await up.ComplainsAsync("again: no such key");
        Assert.Equal(["n1", "n3", "n4"], await VotersAsync());
        await EndedAsync(up);
    }

    // An operator does not update the files of a removed server.
    private void KeepFile(string id) => File.WriteAllText(
        _folder[$"{id}-left.conf"], File.ReadAllText(_folder["cluster.conf"]) + $"raft {{ id = {id}, data-directory = {id} }}\n");

    private async Task<ChildProcess> UpAsync(int nodes)
    {
        var up = RunningTool.Start("up", "--nodes", $"{nodes}", "--dir", _folder[""]);
        await up.ComplainsAsync("in other terminals, use");
        return up;
    }

    // The change of members begins when the new server is ready, and has the full load.
    private async Task AddAsync(ChildProcess up, Recorder recorder, string id)
    {
        up.Type("add");
        await recorder.SlowUntilAsync(up.ComplainsAsync($"{id} is ready at "));
        await DoneAsync(up, recorder);
    }

    private Task RemoveAsync(ChildProcess up, Recorder recorder, string id)
    {
        up.Type($"remove {id}");
        return DoneAsync(up, recorder);
    }

    /// <summary>Waits for the last command line, and checks that the cluster still serves.</summary>
    private async Task DoneAsync(ChildProcess up, Recorder recorder)
    {
        var step = $"step-{++_steps}";
        up.Type($"get {step}");
        await up.ComplainsAsync($"{step}: no such key");
        await recorder.MoreAcknowledgedAsync(Some);
    }

    private async Task<IReadOnlyList<string>> VotersAsync()
    {
        var ended = await EmbeddedTool.RunAsync("member", "list", "--json", "--config", _folder["client.conf"]);
        Assert.Equal(0, ended.Status);
        return [.. JsonElement.Parse(ended.Out).GetProperty("members").EnumerateArray()
            .Where(member => member.GetProperty("role").GetString() == "voter")
            .Select(member => member.GetProperty("id").GetString()!)];
    }

    private static async Task EndedAsync(ChildProcess up)
    {
        up.EndInput();
        await up.EndedAsync();
    }
}
