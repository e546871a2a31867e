using System.CommandLine;
using System.Text;
using RaftAkka.KeyValue;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Cluster;

namespace RaftAkka.Tool.Tests;

public sealed class ClientVerbTests
{
    private static readonly string[] At = ["--seed", "127.0.0.1:4051"];

    private readonly Calling _call = new();

    [Fact]
    public void Put_succeeds_and_leaves_standard_output_empty()
    {
        var called = _call.With(["put", "k", "v", .. At]);

        Assert.Equal((0, "", "ok, revision 1\n"), (called.Status, called.Out, called.Error));
        Assert.True(_call.Cluster.IsDisposed);
    }

    // As when 'raftakka put k -' lacks its input.
    [Fact]
    public void A_put_that_waits_for_its_value_can_be_stopped()
    {
        _call.Input = new EndlessStream();

        var called = _call.With(["put", "k", "-", .. At], new CancellationToken(canceled: true));

        Assert.NotEqual(0, called.Status);
        Assert.DoesNotContain("   at ", called.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "127.0.0.1:4051")]
    [InlineData("raft.client.seeds = [\"127.0.0.1:4059\"]", "127.0.0.1:4059")]
    public void The_members_in_a_nodes_file_stand_in_for_missing_seeds(string seeds, string expected)
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["n1.conf"], $$"""
            raft { cluster-id = orders, id = n1, members = [{ id = n1, address = "127.0.0.1:4051" }] }
            {{seeds}}
            """);

        var file = ClientFile.Load(new ClientTarget([], folder["n1.conf"], Cluster: null, Timeout: null));

        Assert.Equal([expected], file.Settings.Seeds);
    }

    [Fact]
    public void One_option_takes_several_seeds()
    {
        var seeds = new Option<string[]>("--seed") { CustomParser = Cli.Parse.Seeds };

        var result = new Command("get") { seeds }.Parse(["--seed", "a:1,B:2", "--seed", " c:3 "]);

        Assert.Equal(["a:1", "b:2", "c:3"], result.GetRequiredValue(seeds));
    }

    [Fact]
    public void The_command_line_completes_a_file()
    {
        var path = Path.GetTempFileName();
        try
        {
            File.WriteAllText(path, "raft.cluster-id = orders");

            var file = ClientFile.Load(new ClientTarget(["127.0.0.1:4051"], path, Cluster: null, Timeout: null));

            Assert.Equal(("orders", "127.0.0.1:4051"), (file.Settings.Cluster.Value, Assert.Single(file.Settings.Seeds)));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public void Snapshot_reports_its_last_index_or_that_there_was_nothing_to_do()
    {
        var called = _call.With(["snapshot", "n1", .. At]);
        Assert.Equal((0, "", "ok, n1 wrote a snapshot up to index 41\n"), (called.Status, called.Out, called.Error));

        called = _call.With(["snapshot", "n1", "--json", .. At]);
        Assert.Equal((0, "{\"server\":\"n1\",\"snapshotIndex\":41,\"taken\":true}\n"), (called.Status, called.Out));

        called = _call.With(["snapshot", "n2", .. At]);
        Assert.Equal(
            (0, "ok, n2 has an intact snapshot up to index 41, and has applied nothing since\n"),
            (called.Status, called.Error));

        called = _call.With(["snapshot", "n3", .. At]);
        Assert.Equal((1, ""), (called.Status, called.Out));
        Assert.Contains("n3 did not answer", called.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Backup_reports_its_last_index_and_replaces_a_file_only_with_force()
    {
        var called = _call.With(["backup", "friday.backup", .. At]);
        Assert.Equal((0, ""), (called.Status, called.Out));
        Assert.Equal("ok, friday.backup contains everything up to index 41 of term 3, 1234 bytes from n2\n", called.Error);
        Assert.Equal(("friday.backup", null, false), _call.Cluster.BackupAsked);

        called = _call.With(["backup", "friday.backup", "--server", "n1", "--force", "--json", .. At]);
        Assert.Equal(
            (0, "{\"file\":\"friday.backup\",\"server\":\"n1\",\"lastIndex\":41,\"lastTerm\":3,\"bytes\":1234}\n"),
            (called.Status, called.Out));
        Assert.Equal(("friday.backup", "n1", true), _call.Cluster.BackupAsked);

        _call.Cluster.Failure = new BackupFailedException("There is a file friday.backup already.");
        called = _call.With(["backup", "friday.backup", .. At]);
        Assert.Equal((1, "raftakka: There is a file friday.backup already.\n"), (called.Status, called.Error));
    }

    [Fact]
    public void Get_writes_the_value_and_nothing_else()
    {
        _call.With(["put", "k", "a value", .. At]);

        var called = _call.With(["get", "k", .. At]);

        Assert.Equal((0, "a value", ""), (called.Status, called.Out, called.Error));
    }

    [Fact]
    public void A_terminal_gets_a_newline_after_the_value()
    {
        _call.With(["put", "k", "v", .. At]);
        _call.IsTerminal = true;

        Assert.Equal("v\n", _call.With(["get", "k", .. At]).Out);
    }

    [Fact]
    public void Bytes_pass_standard_input_and_output_unchanged()
    {
        byte[] bytes = [0, 1, 0xff, 0xfe, (byte)'\r', (byte)'\n', 0xc3];
        _call.Input = new MemoryStream(bytes);

        _call.With(["put", "k", "-", .. At]);

        Assert.Equal(bytes, _call.With(["get", "k", .. At]).OutBytes);
    }

    [Fact]
    public void Get_of_an_absent_key_is_a_definite_failure()
    {
        var called = _call.With(["get", "nowhere", .. At]);

        Assert.Equal((1, "", "nowhere: no such key\n"), (called.Status, called.Out, called.Error));
    }

    [Fact]
    public void A_second_deletion_fails()
    {
        _call.With(["put", "k", "v", .. At]);

        Assert.Equal(0, _call.With(["del", "k", .. At]).Status);
        Assert.Equal(1, _call.With(["del", "k", .. At]).Status);
    }

    [Fact]
    public void Cas_swaps_only_the_expected_value()
    {
        _call.With(["put", "k", "old", .. At]);

        Assert.Equal(1, _call.With(["cas", "k", "other", "new", .. At]).Status);
        Assert.Equal(0, _call.With(["cas", "k", "old", "new", .. At]).Status);
        Assert.Equal("new", _call.With(["get", "k", .. At]).Out);
    }

    [Fact]
    public void List_writes_one_line_per_key()
    {
        _call.With(["put", "user/1", "two\nlines\tand a \\", .. At]);
        _call.With(["put", "user/2", "ünïcode", .. At]);
        _call.With(["put", "other", "x", .. At]);

        var called = _call.With(["list", "user/", .. At]);

        Assert.Equal("user/1\ttwo\\nlines\\tand a \\\\\nuser/2\tünïcode\n", called.Out);
        Assert.Equal("2 keys\n", called.Error);
    }

    [Fact]
    public void List_without_a_prefix_lists_all()
    {
        _call.With(["put", "a", "1", .. At]);

        Assert.Equal("a\t1\n", _call.With(["list", .. At]).Out);
    }

    [Fact]
    public void List_escapes_invalid_text()
    {
        _call.Input = new MemoryStream([(byte)'a', 0xff, 0x1b]);
        _call.With(["put", "k", "-", .. At]);

        Assert.Equal("k\ta\\xff\\u001b\n", _call.With(["list", .. At]).Out);
    }

    [Fact]
    public void An_unknown_outcome_gives_exit_status_3()
    {
        _call.Cluster.Failure = new OutcomeUnknownException("It may have been applied.");

        var called = _call.With(["put", "k", "v", .. At]);

        Assert.Equal((3, "", "raftakka: It may have been applied.\n"), (called.Status, called.Out, called.Error));
    }

    [Fact]
    public void The_refusal_of_a_typed_state_machine_is_a_definite_failure()
    {
        _call.Cluster.Failure = Record.Exception(() => KeyValueClient.Done(Typed.Envelope.Refusal, "a get"));

        var called = _call.With(["get", "k", .. At]);

        Assert.Equal(1, called.Status);
        Assert.Matches("typed state machine.*Nothing was changed", called.Error);
    }

    [Fact]
    public void A_refusal_gives_exit_status_1()
    {
        _call.Cluster.Failure = new CommandNotAppliedException("Too large.");
        Assert.Equal(1, _call.With(["put", "k", "v", .. At]).Status);

        _call.Cluster.Failure = new QueryFailedException("Refused.");
        Assert.Equal(1, _call.With(["get", "k", .. At]).Status);
    }

    [Fact]
    public void A_bug_is_not_hidden_behind_an_exit_status()
    {
        _call.Cluster.Failure = new InvalidOperationException("a bug");

        Assert.Throws<InvalidOperationException>(() => _call.With(["get", "k", .. At]));
    }

    [Theory]
    [InlineData("@file")]
    [InlineData("[suggest]")]
    [InlineData("")]
    [InlineData("-5")]
    [InlineData("with \"quotes\"")]
    public void A_value_is_sent_unchanged(string value)
    {
        Assert.Equal(0, _call.With(["put", "k", value, .. At]).Status);
        Assert.Equal(value, _call.With(["get", "k", .. At]).Out);
    }

    [Fact]
    public void A_value_that_looks_like_an_option_needs_two_dashes_before_it()
    {
        Assert.Equal(0, _call.With([.. new[] { "put" }, .. At, "--", "k", "--json"]).Status);
        Assert.Equal("--json", _call.With(["get", "k", .. At]).Out);
    }

    [Fact]
    public void Json_is_one_document_on_one_line()
    {
        Assert.Equal("{\"key\":\"k\",\"revision\":1}\n", _call.With(["put", "k", "v\n", "--json", .. At]).Out);
        Assert.Equal(
            "{\"found\":true,\"key\":\"k\",\"value\":\"v\\n\",\"createRevision\":1,\"modRevision\":1,\"version\":1}\n",
            _call.With(["get", "k", "--json", .. At]).Out);
        Assert.Equal(
            "{\"swapped\":false,\"key\":\"k\"}\n", _call.With(["cas", "k", "x", "y", "--json", .. At]).Out);
        Assert.Equal(
            "{\"prefix\":\"\",\"entries\":[{\"key\":\"k\",\"value\":\"v\\n\",\"createRevision\":1,\"modRevision\":1,"
            + "\"version\":1}]}\n",
            _call.With(["list", "--json", .. At]).Out);
        Assert.Equal("{\"found\":true,\"key\":\"k\",\"revision\":2}\n", _call.With(["del", "k", "--json", .. At]).Out);
    }

    [Fact]
    public void Json_reports_an_absent_key_with_a_failure()
    {
        var called = _call.With(["get", "k", "--json", .. At]);

        Assert.Equal((1, "{\"found\":false,\"key\":\"k\"}\n", ""), (called.Status, called.Out, called.Error));
    }

    [Fact]
    public void Json_has_invalid_text_in_base_64()
    {
        _call.Input = new MemoryStream([0xff]);
        _call.With(["put", "k", "-", .. At]);

        Assert.Contains("\"valueBase64\":\"/w==\"", _call.With(["get", "k", "--json", .. At]).Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get")]
    [InlineData("list")]
    public void Json_escapes_direction_marks(string verb)
    {
        _call.With(["put", "k\u202e", "ü\u2066", .. At]);

        var json = _call.With([verb, "k\u202e", "--json", .. At]).Out;

        Assert.Contains("\"key\":\"k\\u202E\"", json, StringComparison.Ordinal);
        Assert.Contains("\"value\":\"ü\\u2066\"", json, StringComparison.Ordinal);
    }

    [Fact]
    public void The_options_determine_the_target()
    {
        _call.With("get", "k", "--seed", "one:1", "--seed", "[::1]:2", "--cluster", "mine", "--timeout", "500ms");

        Assert.Equal(["one:1", "[::1]:2"], _call.Target!.Seeds);
        Assert.Equal("mine", _call.Target.Cluster?.Value);
        Assert.Equal(TimeSpan.FromMilliseconds(500), _call.Target.Timeout);

        _call.With("get", "k", "--seed", "one:1", "--group", "stock");
        Assert.Equal("stock", ClientFile.Load(_call.Target).Settings.Group.Value);

        _call.With("get", "k", "--config", "client.conf");
        Assert.Equal(("client.conf", null, null), (_call.Target.ConfigFile, _call.Target.Cluster, _call.Target.Timeout));
        Assert.Empty(_call.Target.Seeds);
    }

    [Theory]
    [InlineData("get", "k")]
    [InlineData("list", "k")]
    public void The_options_determine_the_consistency_of_reads_and_the_servers(params string[] verb)
    {
        _call.With([.. verb, .. At]);
        Assert.Equal((ReadConsistency.Linearizable, null), (_call.Target!.Consistency, _call.Target.ReadFrom));

        _call.With([.. verb, .. At, "--consistency", "stale", "--from", "any"]);
        Assert.Equal((ReadConsistency.Stale, ReadFrom.Any), (_call.Target.Consistency, _call.Target.ReadFrom));

        _call.With([.. verb, .. At, "--consistency", "linearizable", "--from", "leader"]);
        Assert.Equal((ReadConsistency.Linearizable, ReadFrom.Leader), (_call.Target.Consistency, _call.Target.ReadFrom));
    }

    [Fact]
    public void The_help_explains_the_consistency_of_reads()
    {
        var help = _call.With("get", "--help").Out;

        Assert.Contains("--consistency <linearizable|stale>", help, StringComparison.Ordinal);
        Assert.Contains("--from <leader|any>", help, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_are_sent_as_UTF8()
    {
        _call.With(["put", "schlüssel", "v", .. At]);

        Assert.NotNull(await _call.Cluster.GetAsync(Encoding.UTF8.GetBytes("schlüssel"), 0, default));
    }
}
