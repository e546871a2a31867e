using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting.Plans;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>A setting that is a text in one source of .NET's configuration, and a list in another.</summary>
[Needs(Need.Machine)]
public sealed class ListSettingTests : IDisposable
{
    private const string One = "127.0.0.1:4051";
    private const string Two = "127.0.0.2:4051";
    private const string Three = "127.0.0.3:4051";

    private readonly TempFolder _folder = new();

    // The variables of the environment reach all tests of this process.
    private readonly string _section = $"S{Guid.NewGuid():N}";

    public void Dispose()
    {
        Environment.SetEnvironmentVariable($"{_section}__Servers__0", null);
        _folder.Dispose();
    }

    [Theory]
    [InlineData("Servers", "Servers", One, Two), InlineData("Spares", "Spares", "n8", "n9")]
    [InlineData("Client:Seeds", "Seeds", One, Two)]
    [InlineData("Tls:Authorities", "raft.tls.authorities", "a", "b")]
    [InlineData("Tls:Clients:Authorities", "raft.tls.clients.authorities", "a", "b")]
    public void The_stronger_of_a_text_and_a_list_wins(string key, string fact, string weak, string strong)
    {
        const string Least = $"config: Cluster=shop; DataDirectory=TMP/data; Address={One}; Servers={One}";
        foreach (var way in fact == "Seeds" ? Ways("AddRaft") : Ways("AddRaft", "WithRaft", "raftakka"))
            foreach (var (first, second) in ((string, string)[])[("", ":0"), (":0", "")])
            {
                var least = key == "Servers" ? Least.Replace($"; Servers={One}", "") : Least;
                var both = $"config: {key}{first}={weak} | config: {key}{second}={strong}";
                var plan = Plan(way, $"file: group = raft | {least} | {both}");

                Assert.Null(plan.Refusal);
                Assert.Equal(strong, plan.All.First(one => one.Name == fact).Value.Trim('[', ']', '"'));
            }
    }

    [Fact]
    public void Stronger_members_replace_a_text() => Assert.Contains(
        ("server", "Members", $"[n1@{One}]"),
        Plan(
            Ways("AddRaft")[0],
            $"config: Cluster=c; Server=n1; DataDirectory=d; Members=n1 | config: Members:n1={One}").All);

    [Theory, InlineData("cluster server"), InlineData("journal server"), InlineData("shared server")]
    public void With_only_a_section_a_stronger_text_wins(string name)
    {
        var way = Ways(name)[0];

        var plan = Plan(
            way, $"{way.Least} | json: Servers:0={One}; Servers:1={Two} | arguments: Servers={One}");

        Assert.Equal($"[{One}]", plan.All.First(one => one.Name == "Servers").Value);
    }

    [Theory, InlineData("cluster server"), InlineData("journal server"), InlineData("shared server")]
    public void With_only_a_section_a_stronger_list_over_a_source_of_the_application_is_refused(string name)
    {
        var way = Ways(name)[0];

        var plan = Plan(way, $"{way.Least} | config: Servers={One} | json: Servers:0={One}; Servers:1={Two}");

        Assert.Contains("Raft:Servers is both a text and a list", plan.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void With_only_a_section_a_list_fills_a_weaker_empty_one()
    {
        var way = Ways("cluster server")[0];

        var plan = Plan(way, $"{way.Least} | config: Spares= | json: Spares:0=n8");

        Assert.Contains(("leases server", "Spares", "[n8]"), plan.All);
    }

    [Fact]
    public void With_only_a_section_a_list_from_the_environment_beats_a_text_of_appsettings()
    {
        Environment.SetEnvironmentVariable($"{_section}__Servers__0", Two);
        var root = new ConfigurationBuilder().AddJsonFile(Write("appsettings.json", $"\"{One}\""))
            .AddEnvironmentVariables().Build();

        var choice = ChooseWithoutRoot(root);

        Assert.True(choice.TakesList);
        Assert.Null(choice.Mistake(root));
        Assert.Null(choice.Mistake(root: null));
        Assert.Contains("the list applies", choice.Warning(root: null), StringComparison.Ordinal);
    }

    [Theory, InlineData($"\"{One}\"", $"[\"{Two}\",]", true), InlineData($"[\"{One}\"]", $"\"{Two}\"", false)]
    public void With_only_a_section_the_file_of_the_environment_beats_appsettings(
        string weak, string strong, bool takesList)
    {
        var name = Environment.GetEnvironmentVariable("DOTNET_ENVIRONMENT")
            ?? Environment.GetEnvironmentVariable("ASPNETCORE_ENVIRONMENT") ?? "Production";
        var root = new ConfigurationBuilder().AddJsonFile(Write("appsettings.json", weak))
            .AddJsonFile(Write($"appsettings.{name}.json", strong)).Build();

        var choice = ChooseWithoutRoot(root);

        Assert.Equal(takesList, choice.TakesList);
        Assert.Null(choice.Mistake(root));
    }

    // 0.4.0 took that text, and rightly so.
    [Fact]
    public void With_only_a_section_a_text_that_the_application_adds_last_beats_a_list_from_the_environment()
    {
        Environment.SetEnvironmentVariable($"{_section}__Servers__0", Two);
        var root = new ConfigurationBuilder().AddEnvironmentVariables()
            .AddInMemoryCollection([new($"{_section}:Servers", One)]).Build();
        var options = new RaftClusterOptions();

        var check = options.Read(root.GetSection(_section));

        Assert.Equal([One], options.Servers);
        Assert.Empty(check.Verify(root));
    }

    [Fact]
    public void Outside_the_hosts_configuration_a_text_from_a_file_applies_with_a_warning()
    {
        var root = new ConfigurationBuilder().AddInMemoryCollection([new($"{_section}:Servers:0", One)])
            .AddInMemoryCollection([new($"{_section}:Servers", Two)]).Build();
        var options = new RaftClusterOptions();

        var warnings = options.Read(root.GetSection(_section)).Verify(new ConfigurationBuilder().Build());

        Assert.Equal([Two], options.Servers);
        Assert.Contains("the text applies", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_cluster_starts_no_server_with_the_weaker_form()
    {
        var root = new ConfigurationBuilder()
            .AddCommandLine([$"--R:DataDirectory={_folder["data"]}", $"--R:Servers={One}"])
            .AddCommandLine([$"--R:Servers:0={One}", $"--R:Servers:1={Two}"]).Build();
        var services = new ServiceCollection().AddSingleton<IConfiguration>(root)
            .AddAkka("shop", akka => akka.WithRaftCluster(root.GetSection("R")));
        await using var provider = services.BuildServiceProvider();

        var refused = Assert.ThrowsAny<Exception>(provider.GetRequiredService<ActorSystem>);

        Assert.Contains("The list is from the stronger source", refused.ToString(), StringComparison.Ordinal);
        Assert.False(Directory.Exists(_folder["data"]));
    }

    [Theory]
    [InlineData($"Servers:0={One}; Servers:1={Two}", true)]
    [InlineData($"Servers:1={Two}", false)]
    [InlineData($"Servers:0={One}; Servers:1={Two}; Servers:2={Three}", false)]
    public void Lists_merge_by_index_and_a_shorter_one_gets_a_warning(string stronger, bool warns)
    {
        foreach (var way in Ways("AddRaft", "cluster server", "journal server", "raftakka"))
        {
            const string Weaker = $"Servers:0={One}; Servers:1=old:1; Servers:2={Three}";
            var plan = Plan(way, $"{way.Least} | config: {Weaker} | config: {stronger}");

            Assert.Equal($"[{One} {Two} {Three}]", plan.All.First(one => one.Name == "Servers").Value);
            Assert.Equal(
                warns, plan.All.Exists(one => one.Value.Contains(":Servers:2", StringComparison.Ordinal)));
        }
    }

    private static List<HostingWay> Ways(params string[] names) =>
        [.. names.Select(name => HostingWays.All.Single(way => way.Name == name))];

    private string Write(string file, string servers)
    {
        File.WriteAllText(_folder[file], $$"""{ /* Ours. */ "{{_section}}": { "servers": {{servers}} } }""");
        return _folder[file];
    }

    private ListChoice ChooseWithoutRoot(IConfiguration root)
    {
        var key = root.GetSection($"{_section}:Servers");
        return new ListChoice(key, key.Value, root: null, new DefaultSources(_folder.Path));
    }

    private PlanFacts Plan(HostingWay way, string inputs) => way.Plan(new(inputs, _folder.Path));
}
