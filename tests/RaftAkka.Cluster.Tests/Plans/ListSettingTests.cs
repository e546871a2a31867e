using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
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

    public void Dispose() => _folder.Dispose();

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
                var plan = Plan(way, $"file: group = raft | {least}; Tls:Enabled=false | {both}");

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

    [Theory]
    [InlineData("cluster server", $"Servers={One}", $"Servers:0={Two}")]
    [InlineData("cluster server", $"Servers:0={Two}", $"Servers={One}")]
    [InlineData("journal server", $"Servers={One}", $"Servers:0={Two}")]
    public void With_only_a_section_a_text_beside_a_list_is_refused(string name, string weak, string strong)
    {
        var way = Ways(name)[0];

        var plan = Plan(way, $"{way.Least} | config: {weak} | json: {strong}");

        Assert.Contains("Raft:Servers is both a text and a list", plan.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public void With_only_a_section_a_list_of_servers_fills_an_empty_one()
    {
        var way = Ways("cluster server")[0];

        var plan = Plan(way, $"{way.Least} | config: Servers= | json: Servers:0={One}");

        Assert.Equal($"[{One}]", plan.All.First(one => one.Name == "Servers").Value);
    }

    [Fact]
    public async Task With_only_a_section_a_cluster_starts_no_server_with_either_form()
    {
        var root = new ConfigurationBuilder()
            .AddCommandLine([$"--R:DataDirectory={_folder["data"]}", $"--R:Servers={One}"])
            .AddCommandLine([$"--R:Servers:0={One}", $"--R:Servers:1={Two}"]).Build();
        var services = new ServiceCollection().AddSingleton<IConfiguration>(root)
            .AddAkka("shop", akka => akka.WithRaftCluster(root.GetSection("R")));
        await using var provider = services.BuildServiceProvider();

        var refused = Assert.ThrowsAny<Exception>(provider.GetRequiredService<ActorSystem>);

        Assert.Contains("is both a text and a list", refused.ToString(), StringComparison.Ordinal);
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

    private PlanFacts Plan(HostingWay way, string inputs) => way.Plan(new(inputs, _folder.Path));
}
