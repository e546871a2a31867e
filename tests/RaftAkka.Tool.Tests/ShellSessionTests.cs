using System.Text;
using System.Text.RegularExpressions;
using RaftAkka.Protocol.Membership;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Cluster;
using RaftAkka.Tool.Output;
using RaftAkka.Tool.Shell;

namespace RaftAkka.Tool.Tests;

public sealed class ShellSessionTests
{
    private readonly Calling _call = new();
    private readonly FakeNodes _nodes = new();

    [Fact]
    public async Task Lines_run_in_order_and_every_value_has_its_own_line()
    {
        var session = await Run("put a \"hello world\"", "get a", "put a x", "get a", "list", "del a");

        Assert.Equal((0, "hello world\nx\na\tx\n"), (session.Status, session.Out));
    }

    [Fact]
    public async Task Every_example_of_the_help_works()
    {
        _call.Cluster.Members.Enqueue(MemberVerbTests.Three);
        _call.Cluster.Report = new ClusterReport("n2", 3, true, []);
        var rows = (await Run("help")).Out.Split('\n').Where(row => row is [>= 'a' and <= 'z', ..]).ToList();
        Assert.NotEmpty(rows);

        foreach (var columns in rows.Select(row => Regex.Split(row, " {2,}")))
        {
            var example = columns is [_, _, var shown] ? shown : columns[0];
            var session = await Run("put greeting hello", example);

            // A repair needs real servers: DamagedServerTests types this example.
            if (example == "damage n2") Assert.Contains("needs n2 to run", session.Error, StringComparison.Ordinal);
            else Assert.True(session.Status == 0, $"{example}: {session.Error}");
        }
    }

    [Fact]
    public async Task The_help_of_up_names_every_command_of_the_shell()
    {
        var rows = (await Run("help")).Out.Split('\n').Where(row => row is [>= 'a' and <= 'z', ..]);
        var help = Help.BothTools.Tree("raftakka").Subcommands.Single(verb => verb.Name == "up").Description;

        Assert.Contains(
            $"shell: {string.Join(", ", rows.Select(row => row.Split(' ')[0]))}.", help, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_failure_decides_the_status_and_later_lines_still_run()
    {
        var session = await Run("get absent", "bogus", "put a b", "get a");

        Assert.Equal((1, "b\n"), (session.Status, session.Out));
        Assert.Contains("absent: no such key", session.Error, StringComparison.Ordinal);
        Assert.Contains("unknown command 'bogus'", session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Exit_ends_the_session_and_later_lines_are_not_read()
    {
        Assert.Equal("", (await Run("exit", "put a b")).Out);
        Assert.Equal("", (await Run("quit", "get a")).Error);
    }

    [Fact]
    public async Task Empty_lines_and_comments_do_nothing() =>
        Assert.Equal((0, "", ""), await Run("", "   ", "# all is well"));

    [Fact]
    public async Task A_line_with_an_open_quote_is_wrong_usage_and_does_not_run()
    {
        var session = await Run("put a \"b", "get a");

        Assert.Equal(2, session.Status);
        Assert.Contains("a: no such key", session.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("put a", "put KEY VALUE")]
    [InlineData("get", "get KEY")]
    [InlineData("cas a b", "cas KEY OLD NEW")]
    [InlineData("list a b", "list [PREFIX]")]
    [InlineData("kill", "kill NODE")]
    public async Task A_command_with_wrong_arguments_shows_its_usage(string line, string usage)
    {
        var session = await Run(line);

        Assert.Equal(2, session.Status);
        Assert.Contains($"usage: {usage}\n", session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_option_is_not_taken_for_a_key()
    {
        var session = await Run("put --ttl 5", "list", "put -- --ttl 5", "put degrees -5", "list");

        Assert.Equal((2, "--ttl\t5\ndegrees\t-5\n"), (session.Status, session.Out));
        Assert.Contains("unknown option '--ttl': the shell has no options. Nothing was done.", session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Help_for_a_command_is_its_line()
    {
        var session = await Run("help put", "help bogus");

        Assert.StartsWith("put KEY VALUE     write a value", session.Out, StringComparison.Ordinal);
        Assert.Single(session.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Assert.Equal((2, "unknown command 'bogus'; 'help' lists the commands\n"), (session.Status, session.Error));
    }

    [Fact]
    public async Task Nodes_are_killed_and_started()
    {
        await Run("kill n2", "start n2");

        Assert.Equal(["kill n2", "start n2"], _nodes.Asked);
    }

    [Theory, InlineData("n3"), InlineData("n3.gen2")]
    public async Task The_leader_is_killed_whichever_node_it_is(string leader)
    {
        _call.Cluster.Report = new ClusterReport(leader, 3, Quorum: true, []);

        var session = await Run("kill leader");

        Assert.Equal((0, "n3 was killed\n"), (session.Status, session.Error));
        Assert.Equal(["kill n3"], _nodes.Asked);
    }

    [Theory, InlineData(null), InlineData("n3")]
    public async Task Without_a_quorum_there_is_no_leader_to_kill(string? formerLeader)
    {
        _call.Cluster.Report = new ClusterReport(formerLeader, 3, Quorum: false, []);

        var session = await Run("kill leader");

        Assert.Equal(1, session.Status);
        Assert.StartsWith("Nothing was killed", session.Error, StringComparison.Ordinal);
        Assert.Empty(_nodes.Asked);
    }

    [Theory]
    [InlineData("kill n9")]
    [InlineData("remove n9")]
    public async Task A_node_that_does_not_exist_is_wrong_usage(string line)
    {
        var session = await Run(line);

        Assert.Equal((2, "unknown server 'n9'\n"), (session.Status, session.Error));
        Assert.Empty(_call.Cluster.ChangesAsked);
    }

    [Fact]
    public async Task A_node_starts_before_it_is_added_and_stops_after_it_is_removed()
    {
        _call.Cluster.Members.Enqueue(MemberVerbTests.Three);

        var session = await Run("add", "remove n1", "members");

        Assert.Equal(0, session.Status);
        Assert.Equal(["add", "remove n1"], _nodes.Asked);
        Assert.Equal(["n4", "n1"], _call.Cluster.ChangesAsked.Select(change => change.Id.Value));
        Assert.Contains("n1 was removed and stopped; its data remains", session.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Leadership_is_transferred()
    {
        _call.Cluster.Members.Enqueue(MemberVerbTests.Three);

        var session = await Run("transfer", "transfer n2", "transfer n9");

        Assert.Equal(
            (2, "ok, n2 is the leader\nnothing to do: n2 is already the leader\nunknown server 'n9'\n"), (session.Status, session.Error));
    }

    [Fact]
    public async Task A_node_keeps_running_if_its_removal_is_refused()
    {
        _call.Cluster.Failure = new MembersNotChangedException(MembershipRefusal.NoVoterLeft, "nobody would be left");

        Assert.Equal(1, (await Run("remove n1")).Status);
        Assert.Empty(_nodes.Asked);
    }

    [Fact]
    public async Task After_an_unknown_outcome_the_session_continues()
    {
        _call.Cluster.Failure = new OutcomeUnknownException("It may have been applied.");

        var session = await Run("put a b", "help");

        Assert.Equal(3, session.Status);
        Assert.Equal("It may have been applied.\n", session.Error);
        Assert.Contains("cas KEY OLD NEW", session.Out, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_input_that_cannot_be_read_fails_the_line_and_not_the_process()
    {
        var closed = new MemoryStream();
        var lines = LineSource.Of(new ToolConsole(closed, Stream.Null, Stream.Null), "", new LineEditor(_ => []));
        await closed.DisposeAsync();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => lines.NextAsync(CancellationToken.None));
    }

    [Fact]
    public async Task Waiting_for_a_line_can_be_cancelled()
    {
        using var stop = new CancellationTokenSource();
        var console = new ToolConsole(new EndlessStream(), Stream.Null, Stream.Null);
        var line = LineSource.Of(console, "", new LineEditor(_ => [])).NextAsync(stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAsync<TaskCanceledException>(() => line);
    }

    private async Task<(int Status, string Out, string Error)> Run(params string[] lines)
    {
        using var output = new MemoryStream();
        using var error = new MemoryStream();
        var console = new ToolConsole(
            new MemoryStream(Encoding.UTF8.GetBytes(string.Join('\n', lines))), output, error);
        var results = new TextResults(console, valueEndsLine: true);
        var (keys, members) = (
            new KeyCommands(_call.Cluster, results), new MemberCommands(_call.Cluster, results, console));
        var damage = new DamageCommand(_call.Cluster, _nodes, console);
        var session = new ShellSession(
            LineSource.Of(console, "not shown", new LineEditor(_ => [])),
            new ShellCommands(_call.Cluster, keys, members, damage, _nodes, console), console);

        var status = await session.RunAsync(CancellationToken.None);
        return (status, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(error.ToArray()));
    }

    private sealed class FakeNodes : ILocalNodes
    {
        public List<string> Asked { get; } = [];

        public Task KillAsync(string id)
        {
            if (id == "n9") throw new ToolException(ExitCode.Usage, "unknown server 'n9'");
            Asked.Add($"kill {id}");
            return Task.CompletedTask;
        }

        public void Require(string id)
        {
            if (id == "n9") throw new ToolException(ExitCode.Usage, "unknown server 'n9'");
        }

        public Task<(string Id, string Address)> AddAsync(CancellationToken stop)
        {
            Asked.Add("add");
            return Task.FromResult(("n4", "127.0.0.1:4054"));
        }

        public string Damage(string id)
        {
            Asked.Add($"damage {id}");
            return "a file";
        }

        public Task RemoveAsync(string id)
        {
            Asked.Add($"remove {id}");
            return Task.CompletedTask;
        }

        public Task StartAsync(string id, CancellationToken stop)
        {
            Asked.Add($"start {id}");
            return Task.CompletedTask;
        }
    }
}
