using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Node;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>Settings with the spaces, capitals and quotes that people type.</summary>
[Needs(Need.Machine)]
public sealed class TypedSettingTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData(" "), InlineData("\r"), InlineData("\t"), InlineData("\u00a0")]
    public void A_blank_data_directory_makes_no_server_a_client(string blank)
    {
        var akka = new AkkaConfigurationBuilder(new ServiceCollection(), "shop");

        Assert.All(["cluster server", "journal server"], way => Assert.Contains(
            "DataDirectory is empty", Plan(way, $"config: DataDirectory={blank}").Refusal,
            StringComparison.Ordinal));
        Assert.Throws<ArgumentException>(() => akka.WithRaftCluster(blank, "127.0.0.1:4051"));
    }

    [Theory, InlineData("etcd"), InlineData("tls")]
    public void Each_key_of_a_section_works_in_capitals(string section)
    {
        var keys = ReferenceFiles.Default.GetValue($"raft.{section}").GetObject().Items.Keys;

        Assert.All(keys.Where(key => key != "clients"), key =>
        {
            var variable = $"{section}:{key.Replace("-", "", StringComparison.Ordinal)}".ToUpperInvariant();
            var file = NodeFile.Open(Arguments($"environment: {variable}=typed"), NodeMachine.Store);
            Assert.Equal("typed", file.Config.GetString($"raft.{section}.{key}"));
        });
    }

    [Theory]
    [InlineData("healing.replace-empty = on"), InlineData(" raft.healing.replace-empty=on")]
    [InlineData("ReplacesEmpty\t= on")]
    public void Spaces_around_the_key_of_a_flag_do_not_count(string flag) =>
        Assert.True(NodeFile.Load(Arguments() with { Settings = [flag] }).Settings.ReplacesEmpty);

    [Theory, InlineData("tls.password = secret", "secret"), InlineData("tls.password= secret", " secret")]
    public void A_password_keeps_its_space_unless_its_key_has_one_too(string flag, string password)
    {
        var file = NodeFile.Open(Arguments() with { Settings = [flag] }, NodeMachine.Store);

        Assert.Equal(password, new SettingReader(file.Config).ExactText("tls.password"));
    }

    [Theory]
    [InlineData("{ 'RaftNode': { 'Spares': 'n2' } }"), InlineData("{ “RaftNode”: { “Spares”: “n2” } }")]
    [InlineData("{ RaftNode: { Spares: n2 } }"), InlineData("raftnode { spares = n2 }")]
    public void An_appsettings_json_with_the_section_in_other_quotes_gets_a_warning(string text)
    {
        File.WriteAllText(_folder["appsettings.json"], text);

        Assert.False(NodeOverrides.ReadConfiguration(_folder.Path).GetSection("RaftNode").Exists());
        Assert.StartsWith(
            $"{_folder["appsettings.json"]} mentions RaftNode, but is not valid JSON",
            Assert.Single(NodeOverrides.WarningsOfJson(_folder.Path)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{ "RaftNode": { "Spares": "n2", } }"""), InlineData("""{ "Note": "RaftNode: none" }""")]
    [InlineData("{ 'Logging': ")]
    public void A_valid_appsettings_json_or_that_of_another_program_gets_no_warning(string text)
    {
        File.WriteAllText(_folder["appsettings.json"], text);

        Assert.Empty(NodeOverrides.WarningsOfJson(_folder.Path));
    }

    private static HostingWay Way(string name) => HostingWays.All.Single(way => way.Name == name);

    private PlanFacts Plan(string way, string inputs) =>
        Way(way).Plan(new($"{Way(way).Least} | {inputs}", _folder.Path));

    private NodeArguments Arguments(string more = "")
    {
        var inputs = new PlanInputs($"{Way("raftakka").Least} | {more}", _folder.Path);
        return new(inputs.WriteFile()!, null, null, null, StopOnInputEnd: false)
        {
            Configuration = inputs.Configuration(NodeOverrides.Section),
        };
    }
}
