using System.Text;
using Microsoft.Extensions.Configuration;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Node;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>The flag <c>--set</c> over the environment and a file.</summary>
public sealed class ToolOverrideTests : IDisposable
{
    private const string ThreeMembers = """
        file: cluster-id = shop, id = n1, data-directory = "TMP/data", members = [
          { id = n1, address = "127.0.0.1:4051" }, { id = n2, address = "127.0.0.1:4052" }
          { id = n3, address = "127.0.0.1:4053" }]
        """;

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Tls:CheckHost", "tls.check-host"), InlineData("TLS:CHECKHOST", "tls.check-host")]
    [InlineData("Tls:check-host", "tls.check-host")]
    [Needs(Need.Machine)]
    public void A_flag_beats_a_variable_however_that_is_spelt(string variable, string key)
    {
        var arguments = Arguments($"environment: {variable}=off", $"{key}=on");

        Assert.Equal("on", NodeFile.Open(arguments, NodeMachine.Store).Config.GetString($"raft.{key}"));
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_misspelt_key_gets_the_nearest_key()
    {
        var arguments = Arguments("", "healing.replace-emty=on");

        var refused = Assert.Throws<ToolException>(() => NodeFile.Open(arguments, NodeMachine.Store));

        Assert.Contains("Did you mean healing.replace-empty?", refused.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(1, true), InlineData(3, false)]
    [Needs(Need.Machine)]
    public void Fewer_members_than_in_the_file_get_a_warning(int count, bool warns)
    {
        var members = Enumerable.Range(1, count).Select(n => $"members.n{n}=127.0.0.{n}:4051");

        var node = NodeFile.Load(Arguments("", [.. members]));

        Assert.Equal(count, node.Settings.Members.Count);
        Assert.Equal(warns, string.Concat(node.Warnings).Contains("replace all 3", StringComparison.Ordinal));
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_server_takes_its_section_of_appsettings_json()
    {
        var json = """{ /* A comment. */ "RaftNode": { "ReplacesEmpty": true } }""";
        File.WriteAllText(_folder["appsettings.json"], json, Encoding.UTF8);

        var arguments = Arguments("") with { Configuration = NodeOverrides.ReadConfiguration(_folder.Path) };

        Assert.True(NodeFile.Load(arguments).Settings.ReplacesEmpty);
    }

    [Fact]
    [Needs(Need.Machine)]
    public void A_variable_in_another_case_renames_no_member_of_appsettings_json()
    {
        const string Inputs =
            "json: Members:n1=127.0.0.1:4051; Members:n2=127.0.0.1:4052 | environment: Members:N2=other:4052";
        var configuration = new PlanInputs(Inputs, _folder.Path).Configuration(NodeOverrides.Section);

        var refused = Assert.Throws<RaftConfigurationException>(
            () => NodeFile.Load(Arguments("") with { Configuration = configuration }));

        Assert.Contains("Members:n2 is spelt in another case", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "Logging": """), InlineData("""{ "Host": "raftnode1", """)]
    [InlineData("""{ "Kind": "RaftNode", """), InlineData("""{ "RaftNodes": """)]
    public void A_broken_appsettings_json_of_another_program_stops_no_server(string text)
    {
        File.WriteAllText(_folder["appsettings.json"], text);

        Assert.False(NodeOverrides.ReadConfiguration(_folder.Path).GetSection("RaftNode").Exists());
    }

    [Theory, InlineData("""{ "RaftNode": """), InlineData("""{ "raftnode:Spares" : """)]
    public void A_broken_appsettings_json_with_the_section_stops_the_server(string text)
    {
        File.WriteAllText(_folder["appsettings.json"], text);

        var refused = Assert.Throws<RaftConfigurationException>(
            () => NodeOverrides.ReadConfiguration(_folder.Path));

        Assert.Contains(_folder["appsettings.json"], refused.Message, StringComparison.Ordinal);
    }

    private NodeArguments Arguments(string environment, params string[] settings)
    {
        var inputs = new PlanInputs($"{ThreeMembers} | {environment}", _folder.Path);
        return new(inputs.WriteFile()!, null, null, null, StopOnInputEnd: false)
        {
            Settings = settings,
            Configuration = inputs.Configuration(NodeOverrides.Section),
        };
    }
}
