using Akka.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Plans;
using RaftAkka.KeyValue;
using RaftAkka.Persistence;

namespace RaftAkka.Cluster.Tests.Plans;

/// <summary>The calls that take the whole configuration, and so know the order of its sources.</summary>
public sealed class WholeConfigurationTests
{
    private const string Weak = "127.0.0.2:4051";
    private const string Strong = "127.0.0.1:4051";

    private readonly AkkaConfigurationBuilder _akka = new(new ServiceCollection(), "shop");

    public static TheoryData<string, string> Forms => new() { { "", ":0" }, { ":0", "" } };

    [Theory, MemberData(nameof(Forms))]
    public void A_cluster_takes_the_stronger_of_a_text_and_a_list(string weak, string strong)
    {
        using var root = Configuration("Servers", weak, strong);
        using var ofHost = new ConfigurationManager();
        IList<string> servers = [];

        _akka.WithRaftCluster(root, "App:Raft", options => servers = options.Servers);

        Assert.Equal([Strong], servers);
        var check = _akka.Setups.OfType<SectionCheck>().Single();
        Assert.Empty(check.CheckSources(ofHost, _akka.Configuration.Value));
    }

    [Theory, MemberData(nameof(Forms))]
    public void A_journal_takes_the_stronger_of_a_text_and_a_list(string weak, string strong)
    {
        using var root = Configuration("Servers", weak, strong);
        IList<string> servers = [];

        _akka.WithRaftPersistence(root, "App:Raft", options => servers = options.Servers);

        Assert.Equal([Strong], servers);
    }

    [Theory, MemberData(nameof(Forms))]
    public void A_shared_server_takes_the_stronger_of_a_text_and_a_list(string weak, string strong)
    {
        using var root = Configuration("Servers", weak, strong);
        var read = new RaftOptions();

        _akka.WithRaftInSharedSystem(root, "App:Raft", options =>
        {
            (read, options.Address, options.DataDirectory) = (options, Strong, "unused");
            options.StateMachine = () => new KeyValueMachine();
        });

        Assert.Equal([Strong], OptionPlans.SharedServer(read, _akka.Configuration.Value).Settings.Servers);
    }

    [Theory, MemberData(nameof(Forms))]
    public void A_shared_client_takes_the_stronger_of_a_text_and_a_list(string weak, string strong)
    {
        using var root = Configuration("Seeds", weak, strong);
        var read = new RaftClientOptions();

        _akka.WithRaftClientInSharedSystem(root, "App:Raft", options => read = options);

        var plan = OptionPlans.SharedClient(read, _akka.Configuration.Value, "shop");
        Assert.Equal([Strong], plan.Settings.Seeds);
    }

    [Fact]
    public void A_section_in_place_of_the_whole_is_refused_with_the_path_to_pass()
    {
        using var root = Configuration("Servers", "", "");

        var refusal = Assert.Throws<ArgumentException>(
            () => _akka.WithRaftCluster(root.GetSection("App"), "Raft"));

        Assert.Contains("\"App:Raft\"", refusal.Message, StringComparison.Ordinal);
    }

    private static ConfigurationManager Configuration(string key, string weak, string strong)
    {
        var root = new ConfigurationManager();
        root.AddInMemoryCollection([new("App:Raft:Cluster", "shop"), new($"App:Raft:{key}{weak}", Weak)]);
        root.AddInMemoryCollection([new($"App:Raft:{key}{strong}", Strong)]);
        return root;
    }
}
