using System.Text.RegularExpressions;
using RaftAkka.Processes.Support;

namespace RaftAkka.Processes;

/// <summary><c>raftakka up</c>: a script of lines, its end, and what it leaves behind.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class UpTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_script_runs_against_real_servers_and_survives_the_loss_of_one()
    {
        var ended = await RunAsync(
            "put greeting \"hello world\"",
            "get greeting",
            "kill n2",
            "cas greeting 'hello world' goodbye",
            "list greet",
            "start n2",
            "del greeting",
            "help",
            "exit",
            "put never read");

        Assert.Equal(0, ended.Status);
        Assert.Contains("starting 3 servers", ended.Error, StringComparison.Ordinal);
        Assert.Contains("3 of 3 servers answer", ended.Out, StringComparison.Ordinal);
        Assert.Contains("\nhello world\ngreeting\tgoodbye\nput KEY VALUE ", ended.Out, StringComparison.Ordinal);
        Assert.Contains("n2 was killed", ended.Error, StringComparison.Ordinal);
        Assert.Contains("n2 is ready", ended.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("raftakka>", ended.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("\e[", ended.Out, StringComparison.Ordinal);
        AssertNothingRuns();
    }

    [Fact]
    public async Task A_second_run_in_the_same_directory_finds_its_data()
    {
        Assert.Equal(0, (await RunOneServerAsync("put k v")).Status);

        var again = await RunAsync("get k");

        Assert.Equal(0, again.Status);
        Assert.EndsWith("\nv\n", again.Out, StringComparison.Ordinal);
        AssertNothingRuns();
    }

    [Fact]
    public async Task The_first_failed_line_decides_the_exit_status()
    {
        var ended = await RunAsync(["--nodes", "2"], ["get absent", "kill n9", "put k v", "get k"]);

        Assert.Equal(1, ended.Status);
        Assert.EndsWith("\nv\n", ended.Out, StringComparison.Ordinal);
        Assert.Contains("unknown server 'n9': the servers are n1, n2", ended.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_quorum_the_outcome_of_a_line_is_unknown()
    {
        var ended = await RunAsync("kill n1", "kill n3", "status", "start n1", "put k v", "get k");

        Assert.Equal(3, ended.Status);
        Assert.Contains("NO QUORUM", ended.Out, StringComparison.Ordinal);
        Assert.EndsWith("\nv\n", ended.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_caller_chooses_the_number_of_servers()
    {
        var ended = await RunOneServerAsync("put k v", "get k");

        Assert.Equal(0, ended.Status);
        Assert.Contains("1 of 1 servers answer", ended.Out, StringComparison.Ordinal);
        Assert.True(File.Exists(_folder["n1.conf"]));
        Assert.False(File.Exists(_folder["n2.conf"]));
    }

    [TheoryOn(Systems.Unix)]
    [InlineData(Signals.Terminate, 143)]
    [InlineData(Signals.Interrupt, 130)]
    public async Task A_signal_ends_the_shell_and_all_servers(int signal, int status)
    {
        using var up = Start("--nodes", "2");
        up.Type("put k v", "get k");
        await up.SaysAsync("\nv\n");

        up.Signal(signal);

        Assert.Equal(status, (await up.EndedAsync()).Status);
        AssertNothingRuns();
    }

    [FactOn(Systems.Linux)]
    [Needs(Need.LongRun)]
    public async Task After_kill_9_no_server_remains_and_the_next_run_works()
    {
        using (var up = Start("--nodes", "2"))
        {
            up.Type("put k v", "get k");
            await up.SaysAsync("\nv\n");
            await up.KillAsync();
        }

        var again = await RunAsync("get k");

        Assert.Equal(0, again.Status);
        Assert.EndsWith("\nv\n", again.Out, StringComparison.Ordinal);
        await Within.Eventually("the servers of both runs are gone", () => Running().Count == 0);
    }

    [Fact]
    public async Task Other_processes_reach_the_cluster_with_the_client_file()
    {
        using var up = Start("--nodes", "1");
        up.Type("put k v", "get k");
        await up.SaysAsync("\nv\n");

        var ended = await RunningTool.RunAsync(["get", "k", "--config", _folder["client.conf"], .. Patient.Timeout]);

        Assert.Equal((0, "v"), (ended.Status, ended.Out));
        up.EndInput();
        Assert.Equal(0, (await up.EndedAsync()).Status);
    }

    [FactOn(Systems.Unix)]
    public async Task The_live_page_is_on_loopback_opens_with_earlier_events_and_outlives_a_server()
    {
        using var up = Start("--nodes", "1");
        await up.ComplainsAsync("in other terminals");
        var url = Regex.Match(up.Error, @"live page: (http://127\.0\.0\.1:\d+)\n").Groups[1].Value;
        using var page = RunningTool.Start("page", "--config", _folder["client.conf"]);
        await page.SaysAsync("\n");
        await EventAsync(page.Out.Trim(), "n1 leads in term");
        page.Signal(Signals.Interrupt);

        up.Type("kill n1");
        await EventAsync(url, "n1 does not answer");

        Assert.Contains("n1 leads in term", await EventAsync(url, "{\"load\":["), StringComparison.Ordinal);
        up.EndInput();
        Assert.Equal((0, 0), ((await up.EndedAsync()).Status, (await page.EndedAsync()).Status));

        static async Task<string?> EventAsync(string url, string text)
        {
            using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { Timeout = Patience.Limit };
            using var events = new StreamReader(await http.GetStreamAsync(new Uri($"{url}/events")));
            return await Within.Eventually(
                text, () => events.ReadLineAsync().WaitAsync(Patience.Limit), line => line!.Contains(text, StringComparison.Ordinal));
        }
    }

    [Fact]
    public async Task A_damaged_file_gives_one_clear_message()
    {
        Assert.Equal(0, (await RunOneServerAsync("put k v")).Status);
        await File.AppendAllTextAsync(_folder["cluster.conf"], "raft.nonsense = 1\n");

        var ended = await RunOneServerAsync("get k");

        Assert.Equal(2, ended.Status);
        Assert.Contains("raft.nonsense is not a setting", ended.Error, StringComparison.Ordinal);
        AssertNothingRuns();
    }

    private ChildProcess Start(params IEnumerable<string> options) =>
        RunningTool.Start(["up", "--dir", _folder.Path, .. options]);

    private Task<Ended> RunAsync(params string[] lines) => RunAsync([], lines);

    // Each server costs a start, so only tests of several servers have several.
    private Task<Ended> RunOneServerAsync(params string[] lines) => RunAsync(["--nodes", "1"], lines);

    private async Task<Ended> RunAsync(string[] options, string[] lines)
    {
        using var up = Start(options);
        up.Type(lines);
        up.EndInput();
        return await up.EndedAsync();
    }

    private void AssertNothingRuns()
    {
        if (OperatingSystem.IsLinux()) Assert.Empty(Running());
    }

    private IReadOnlyList<string> Running() => ProcessList.With(_folder.Path);
}
