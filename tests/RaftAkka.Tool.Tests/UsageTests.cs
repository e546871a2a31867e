namespace RaftAkka.Tool.Tests;

public sealed class UsageTests
{
    private readonly Calling _call = new();

    [Theory]
    [InlineData("", "Required command was not provided")]
    [InlineData("nonsense", "unknown command 'nonsense'.")]
    [InlineData("putt --seed h:1 k v", "unknown command 'putt'. Did you mean 'put'?")]
    [InlineData("member lits --seed h:1", "unknown command 'lits'. Did you mean 'list'?")]
    [InlineData("get", "'KEY'")]
    [InlineData("put k --seed h:1", "'VALUE'")]
    [InlineData("get k", "with --seed HOST:PORT, which may be repeated, or with --config FILE")]
    [InlineData("get k extra --seed h:1", "'extra'")]
    [InlineData("get k --sed h:1", "'--sed'")]
    [InlineData("get k --seed nothing", "invalid server address 'nothing': it has no port")]
    [InlineData("get k --seed h:1,nothing", "invalid server address 'nothing': it has no port")]
    [InlineData("member add n1 a:1,b:2 --seed h:1", "invalid server address 'a:1,b:2'")]
    [InlineData("get k --seed h:0", "invalid server address 'h:0'")]
    [InlineData("get k --seed h:65536", "invalid server address 'h:65536'")]
    [InlineData("get k --seed :1", "invalid server address ':1'")]
    [InlineData("get k --seed h:1 --timeout soon", "invalid duration 'soon'")]
    [InlineData("get k --seed h:1 --timeout 0", "invalid duration '0'")]
    [InlineData("get k --seed h:1 --cluster a/b", "is not a cluster id")]
    [InlineData("get k --seed h:1 --consistency lease", "invalid value 'lease': expected one of linearizable, stale.")]
    [InlineData("list --seed h:1 --from n1", "invalid value 'n1': expected one of leader, any.")]
    [InlineData("put k v --seed h:1 --from any", "'--from'")]
    [InlineData("put k --ttl v --seed h:1", "unknown option '--ttl'. Nothing was done. Put a key or value that begins")]
    [InlineData("put --seed h:1 --ttl 5", "unknown option '--ttl'.")]
    [InlineData("get --consistancy stale a --seed h:1", "unknown option '--consistancy'. Did you mean '--consistency'?")]
    [InlineData("get --bogus", "unknown option '--bogus'.")]
    [InlineData("put k -x --seed h:1", "unknown option '-x'.")]
    [InlineData("put k --ttl=5 --seed h:1", "unknown option '--ttl'.")]
    [InlineData("member add n1 h:1 --timout 4s --seed h:1", "unknown option '--timout'. Did you mean '--timeout'?")]
    [InlineData("member add n1 0.0.0.0:1 --seed h:1", "cannot be reached by others")]
    [InlineData("member update n1 [fe80::1%lo]:1 --seed h:1", "has a scope")]
    [InlineData("backup --forec f --seed h:1", "unknown option '--forec'. Did you mean '--force'?")]
    [InlineData("inspect --jsno d", "unknown option '--jsno'. Did you mean '--json'?")]
    [InlineData("node f --listen x", "invalid listen address 'x': it has no port")]
    [InlineData("node", "'FILE.conf'")]
    [InlineData("node f --port x", "invalid port 'x'")]
    [InlineData("node f --port -1", "invalid port '-1'")]
    [InlineData("node f --id a/b", "is not a server id")]
    [InlineData("member", "Required command was not provided")]
    [InlineData("member add n1 --seed h:1", "'HOST:PORT'")]
    [InlineData("member add n1 nowhere --seed h:1", "invalid server address 'nowhere': it has no port")]
    [InlineData("member remove a/b --seed h:1", "is not a server id")]
    [InlineData("member list", "with --seed HOST:PORT")]
    [InlineData("inspect", "'DIR'")]
    [InlineData("backup --seed h:1", "'FILE'")]
    [InlineData("backup f", "with --seed HOST:PORT")]
    [InlineData("restore f --data d --id n1", "no file or folder 'f'")]
    [InlineData("restore f --cluster c --id n1", "'--data'")]
    [InlineData("restore f --data d --cluster c --id a/b", "is not a server id")]
    [InlineData("up --nodes 0", "invalid number of servers '0'")]
    [InlineData("up --nodes 10", "invalid number of servers '10'")]
    [InlineData("up --nodes x", "invalid number of servers 'x'")]
    [InlineData("up 3", "'3'")]
    public void A_wrong_command_line_gives_exit_status_2_with_a_reason(string line, string complaint)
    {
        var called = _call.With(line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal((2, ""), (called.Status, called.Out));
        Assert.Contains(complaint, called.Error, StringComparison.Ordinal);
        Assert.StartsWith("raftakka: ", called.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("   at ", called.Error, StringComparison.Ordinal);
        Assert.Null(_call.Target);
        Assert.Null(_call.Node);
        Assert.Null(_call.Up);
    }

    [Theory]
    [InlineData("up")]
    [InlineData("node")]
    [InlineData("put")]
    [InlineData("get")]
    [InlineData("del")]
    [InlineData("cas")]
    [InlineData("list")]
    [InlineData("txn")]
    [InlineData("compact")]
    [InlineData("lease")]
    [InlineData("watch")]
    [InlineData("status")]
    [InlineData("bench")]
    [InlineData("snapshot")]
    [InlineData("inspect")]
    [InlineData("backup")]
    [InlineData("restore")]
    public void Every_verb_has_help_with_an_example(string verb)
    {
        var called = _call.With(verb, "--help");

        Assert.Equal(0, called.Status);
        Assert.Contains("Example", called.Out, StringComparison.Ordinal);
        Assert.Contains($"  raftakka {verb}", called.Out, StringComparison.Ordinal);
        Assert.Equal("", called.Error);
    }

    [Fact]
    public void The_help_lists_all_verbs()
    {
        var called = _call.With("--help");

        Assert.All(
            ["up", "node", "put", "get", "del", "cas", "list", "status", "bench"],
            verb => Assert.Contains($"\n  {verb} ", called.Out, StringComparison.Ordinal));
        Assert.DoesNotContain("stop-on-stdin-eof", _call.With("node", "--help").Out, StringComparison.Ordinal);
    }

    [Fact]
    public void The_summary_of_a_verb_is_one_short_line() =>
        Assert.DoesNotContain(_call.With("--help").Out.Split('\n'), line => line.Length > 100);

    [Fact]
    public void Node_runs_with_its_options()
    {
        _call.With(
            "node", "n.conf", "--id", "n2", "--port", "4055", "--data", "/d",
            "--log-level", "debug", "--log-format", "json", "--http", "127.0.0.1:9101", "--stop-on-stdin-eof");

        Assert.Equal(new Node.NodeArguments("n.conf", new("n2"), 4055, "/d", StopOnInputEnd: true)
        {
            LogLevel = Akka.Event.LogLevel.DebugLevel, LogFormat = Node.LogFormat.Json, Http = "127.0.0.1:9101",
        }, _call.Node);

        _call.With("node", "n.conf");
        Assert.Equal(new Node.NodeArguments("n.conf", null, null, null, StopOnInputEnd: false), _call.Node);
    }

    [Fact]
    public void Up_runs_with_its_options()
    {
        _call.With("up");
        Assert.Equal(new Up.UpArguments(null, "raftakka-data"), _call.Up);

        _call.With("up", "--nodes", "5", "--dir", "five");
        Assert.Equal(new Up.UpArguments(5, "five"), _call.Up);
    }

    [Theory]
    [InlineData("put --seed h:1 -- --ttl 5", "--ttl")]
    [InlineData("put --seed h:1 -5 -0.5", "-5")]
    public void A_key_that_begins_with_a_dash_needs_two_dashes_before_it_unless_it_is_a_number(string line, string key)
    {
        Assert.Equal(0, _call.With(line.Split(' ')).Status);
        Assert.Equal(0, _call.With("get", "--seed", "h:1", "--", key).Status);
    }

    [Fact]
    public void A_value_of_an_option_may_begin_with_a_dash() =>
        Assert.Equal(0, _call.With("backup", "--server", "-n1", "--seed", "h:1", "f").Status);

    [Fact]
    public void Node_uses_the_listen_address_of_the_command_line()
    {
        _call.With("node", "n.conf", "--listen", "0.0.0.0:5000");

        Assert.Equal("0.0.0.0:5000", _call.Node?.Listen);
    }
}
