using RaftAkka.Protocol;
using RaftAkka.Settings;

namespace RaftAkka.Hosting.Tests;

public sealed class RaftConfigFileTests : IDisposable
{
    private const string Node = """
        raft {
          cluster-id = orders
          id = n1
          members = [{ id = n1, address = "10.0.0.1:4051" }]
          data-directory = "data/n1"
        }
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("raft-config-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Settings_are_read_from_a_file()
    {
        var settings = RaftConfigFile.Load(Write("node.conf", Node)).NodeSettings();

        Assert.Equal(new ServerId("n1"), settings.Server);
        Assert.Equal(Path.Combine(_folder, "data", "n1"), settings.DataDirectory);   // Not where the process started.
    }

    [Fact]
    public void The_command_line_overrides_the_id_and_directory_of_the_file()
    {
        var file = Write("cluster.conf", """
            raft { cluster-id = orders, members = [{ id = n1, address = "h:1" }, { id = n2, address = "h:2" }] }
            """);

        var settings = RaftConfigFile.Load(file).NodeSettings(new ServerId("n2"), "elsewhere");

        Assert.Equal((new ServerId("n2"), "elsewhere"), (settings.Server, settings.DataDirectory));
    }

    [Fact]
    public void An_include_is_relative_to_the_including_file()
    {
        Write("shared/deep/base.conf", "raft { heartbeat-interval = 33 ms }");
        Write("shared/cluster.conf", $"include \"deep/base.conf\"\n{Node}");
        var file = Write("nodes/node1.conf", "include \"../shared/cluster.conf\"\nraft { cluster-id = other }");

        var settings = RaftConfigFile.Load(file).NodeSettings();

        Assert.Equal("other", settings.Cluster.Value);   // The later value wins.
        Assert.Equal(TimeSpan.FromMilliseconds(33), settings.HeartbeatInterval);
        Assert.Equal(Path.Combine(_folder, "nodes", "data", "n1"), settings.DataDirectory);
    }

    [Fact]
    public void A_missing_file_is_named()
    {
        var path = Path.Combine(_folder, "nowhere.conf");

        var thrown = Assert.Throws<RaftConfigurationException>(() => RaftConfigFile.Load(path));

        Assert.Equal($"{path} has 1 mistake; nothing was started:\n  The file does not exist. Check its name.", thrown.Message);
    }

    [Fact]
    public void A_missing_included_file_is_named()
    {
        var file = Write("node.conf", $"include \"clutser.conf\"\n{Node}");

        Assert.Equal(
            $"Line 1: The included file {Path.Combine(_folder, "clutser.conf")} does not exist. Check its name.",
            MistakeIn(file));
    }

    [Fact]
    public void A_directory_is_not_a_file() =>
        Assert.Contains("The file cannot be read: ", MistakeIn(_folder), StringComparison.Ordinal);

    [Fact]
    public void Circular_includes_are_reported()
    {
        Write("b.conf", "include \"a.conf\"");

        Assert.Equal(
            "b.conf: Line 1: \"a.conf\" includes this file. Remove one of the includes.",
            MistakeIn(Write("a.conf", "include \"b.conf\"")));
    }

    [Fact]
    public void Circular_substitutions_are_reported() => Assert.Contains(
        "refers to itself", MistakeIn(Write("node.conf", "akka.loglevel = ${akka.loglevel}")), StringComparison.Ordinal);

    [Theory]
    [InlineData("raft {\n id = n1\n", "Line 1: '{' is never closed.")]
    [InlineData("raft { id = n1 }\n}", "Line 2: This '}' closes nothing")]
    [InlineData(
        "a = \"b:c\"\nraft { address = 127.0.0.1:4051 }", "Line 2: A value with ':' needs double quotes")]
    [InlineData("raft {\n id = ${nobody} }", "Line 2: ${nobody} is neither a key of the file nor an environment variable.")]
    [InlineData("a = 1\nraft { members = [ { id = n1 } { id = n2 } ] }", "Line 2: Two sections of a list have no comma between them")]
    public void Invalid_HOCON_gives_one_clear_message(string text, string expected)
    {
        var mistake = MistakeIn(Write("node.conf", text));

        Assert.Contains(expected, mistake, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', mistake);
    }

    [Fact]
    public void A_mistake_in_an_included_file_names_that_file()
    {
        Write("cluster.conf", "raft {\n  cluster-id = [\n}\n");

        Assert.StartsWith(
            "cluster.conf: Line 3: This '}' cannot close the '[' of line 2.",
            Assert.Throws<RaftConfigurationException>(
                () => RaftConfigFile.Load(Write("node.conf", "include \"cluster.conf\""))).Mistakes[0],
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_byte_order_mark_is_ignored()
    {
        var file = Path.Combine(_folder, "node.conf");
        File.WriteAllText(file, Node, new System.Text.UTF8Encoding(encoderShouldEmitUTF8Identifier: true));

        Assert.Equal("orders", RaftConfigFile.Load(file).NodeSettings().Cluster.Value);
    }

    [Fact]
    public void Settings_of_Akka_are_kept() => Assert.Equal(
        "DEBUG", RaftConfigFile.Load(Write("node.conf", "akka.loglevel = DEBUG")).Config.GetString("akka.loglevel"));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    [InlineData(5)]
    public void The_sample_servers_have_valid_settings(int number)
    {
        var settings = RaftConfigFile.Load(Sample($"node{number}.conf")).NodeSettings();

        Assert.Equal($"n{number}", settings.Server.Value);
        Assert.Equal(
            [4051, 4052, 4053, 4054, 4055], settings.Members.Select(member => int.Parse(member.Address.Split(':')[1])));
        Assert.EndsWith(Path.Combine("hocon", "data", $"n{number}"), settings.DataDirectory, StringComparison.Ordinal);
    }

    [Fact]
    public void The_sample_client_fits_the_sample_servers()
    {
        var client = RaftConfigFile.Load(Sample("client.conf")).ClientSettings();
        var server = RaftConfigFile.Load(Sample("node1.conf")).NodeSettings();

        Assert.Equal(server.Cluster, client.Cluster);
        Assert.Equal(server.Group, client.Group);
        Assert.Subset(
            server.Members.Select(member => member.Address).ToHashSet(), client.Seeds.ToHashSet());
    }

    [Theory]
    [InlineData("cluster.conf")]
    [InlineData("client.conf")]
    public void The_samples_show_the_actual_defaults(string name)
    {
        // Uncomments every setting: it must exist, and change nothing.
        var shown = File.ReadAllLines(Sample(name)).Select(line =>
            System.Text.RegularExpressions.Regex.Replace(line, @"^( *)# ([a-z-]+ (= \S+( \S+)?|\{ .* \}))$", "$1$2"));
        var file = Write(name, string.Join('\n', shown));
        Assert.NotEqual(File.ReadAllText(Sample(name)), File.ReadAllText(file));

        if (name == "client.conf")
        {
            var (with, without) = (RaftConfigFile.Load(file).ClientSettings(), RaftConfigFile.Load(Sample(name)).ClientSettings());
            Assert.Equal(without with { Seeds = [] }, with with { Seeds = [] });
        }
        else
        {
            var id = new ServerId("n1");
            var with = RaftConfigFile.Load(file).NodeSettings(id, "d");
            var without = RaftConfigFile.Load(Sample(name)).NodeSettings(id, "d");
            Assert.Equal(without with { Members = [] }, with with { Members = [] });
        }
    }

    private static string MistakeIn(string file) =>
        Assert.Single(Assert.Throws<RaftConfigurationException>(() => RaftConfigFile.Load(file)).Mistakes);

    private string Write(string name, string text)
    {
        var file = Path.Combine(_folder, name);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }

    private static string Sample(string name) => Path.Combine(AppContext.BaseDirectory, "hocon", name);

    [Fact]
    [Needs(Need.Machine)]
    public void A_substitution_may_come_from_the_environment()
    {
        using var set = new Variables(("RAFT_TEST_ID", "n7"), ("RAFT_TEST_PORT", "4057"), ("RAFT_TEST_ODD", "a \"b\" \\c"));
        var file = RaftConfigFile.Load(Write("node.conf", """
            odd = ${RAFT_TEST_ODD}
            raft {
              cluster-id = orders
              id = n1
              id = ${?RAFT_TEST_ID}
              members = [{ id = ${RAFT_TEST_ID}, address = "10.0.0.1:"${RAFT_TEST_PORT} }]
              data-directory = d
            }
            quoted = "${RAFT_TEST_ID}"   # ${?RAFT_TEST_ID} in a comment, or in quotes, is text
            """));

        var settings = file.NodeSettings();

        Assert.Equal(("n7", "10.0.0.1:4057"), (settings.Server.Value, settings.Members[0].Address));
        Assert.Equal("${RAFT_TEST_ID}", file.Config.GetString("quoted"));
        Assert.Equal("a \"b\" \\c", file.Config.GetString("odd"));
    }

    [Fact]
    public void A_missing_optional_substitution_keeps_the_earlier_value()
    {
        var settings = RaftConfigFile.Load(Write("node.conf", Node + """

            raft { id = ${?RAFT_TEST_NOT_SET}, heartbeat-interval = 33 ms }
            raft.group = "a"${?RAFT_TEST_NOT_SET}
            """)).NodeSettings();

        Assert.Equal(
            ("n1", 33, "a"), (settings.Server.Value, settings.HeartbeatInterval.TotalMilliseconds, settings.Group.Value));
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_key_in_the_file_overrides_the_environment()
    {
        using var set = new Variables(("RAFT_TEST_NAME", "of-environment"));
        var file = Write("node.conf", """
            RAFT_TEST_NAME = of-file
            raft { cluster-id = ${?RAFT_TEST_NAME}, group = ${RAFT_TEST_NAME} }
            own { name = ${?raft.group} }
            """);

        var config = RaftConfigFile.Load(file).Config;

        Assert.Equal(
            ("of-file", "of-file", "of-file"),
            (config.GetString("raft.cluster-id"), config.GetString("raft.group"), config.GetString("own.name")));
    }

    /// <summary>Variables of the environment, with names that nothing else uses, for as long as a test runs.</summary>
    private sealed class Variables : IDisposable
    {
        private readonly (string Name, string Value)[] _variables;

        public Variables(params (string Name, string Value)[] variables)
        {
            _variables = variables;
            foreach (var (name, value) in variables) Environment.SetEnvironmentVariable(name, value);
        }

        public void Dispose()
        {
            foreach (var (name, _) in _variables) Environment.SetEnvironmentVariable(name, null);
        }
    }
}
