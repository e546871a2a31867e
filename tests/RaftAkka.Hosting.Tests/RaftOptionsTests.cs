using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using RaftAkka.Client;

namespace RaftAkka.Hosting.Tests;

/// <summary>Where options come from, and how their mistakes are reported.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Machine)]
public sealed class RaftOptionsTests : HostedApplication
{
    [Fact]
    public void A_setting_comes_from_code_then_the_configuration_then_the_file_then_the_default()
    {
        File.WriteAllText(PathOf("raft.conf"), """
            raft {
              cluster-id = from-file
              id = from-file
              data-directory = data
              election-timeout { min = 1 s, max = 2 s }
              heartbeat-interval = 100 ms
              client.timeout = 7 s
            }
            """);
        using var host = Host(
            services => services.AddRaft(options =>
            {
                Assert.Equal("from-configuration", options.Cluster);
                options.Server = "from-code";
                options.Members["from-code"] = Address;
                options.StateMachine = () => throw new NotSupportedException();
                options.Tune = settings => settings with { ElectionTimeoutMax = TimeSpan.FromSeconds(4) };
            }),
            ("Raft:ConfigFile", PathOf("raft.conf")), ("Raft:Cluster", "from-configuration"), ("Raft:Server", "from-configuration"),
            ("Raft:ElectionTimeoutMin", "00:00:03"), ("Raft:Joins", "true"), ("Raft:Client:ServerTimeout", "2 s"));

        var plans = host.Services.GetRequiredService<RaftPlans>();
        var (server, client) = (plans.Server("").Settings, plans.Client("").Settings);

        Assert.Equal(("from-configuration", "from-code"), (server.Cluster.Value, server.Server.Value));
        Assert.Equal((3, 4), (server.ElectionTimeoutMin.TotalSeconds, server.ElectionTimeoutMax.TotalSeconds));
        Assert.Equal((100, 1024, true), (server.HeartbeatInterval.TotalMilliseconds, server.WindowEntriesMax, server.Joins));
        Assert.Equal(PathOf("data"), server.DataDirectory);
        Assert.Equal(("from-configuration", 7, 2), (client.Cluster.Value, client.Timeout.TotalSeconds, client.ServerTimeout.TotalSeconds));
        Assert.Equal([Address], client.Seeds);
    }

    [Fact]
    public void Members_and_seeds_in_code_replace_those_of_the_configuration()
    {
        using var host = Host(
            services =>
            {
                services.AddRaft(Server);
                services.AddRaftClient("other", options =>
                {
                    options.Cluster = "other";
                    options.Seeds.Add("127.0.0.1:1");
                });
            },
            ("Raft:Members:n1", "192.0.2.1:4051"), ("Raft:Members:n2", "192.0.2.2:4051"),
            ("Raft:Groups:other:Client:Seeds:0", "192.0.2.3:4051"));

        var plans = host.Services.GetRequiredService<RaftPlans>();

        Assert.Equal([Address], plans.Server("").Settings.Members.Select(member => member.Address));
        Assert.Equal(["127.0.0.1:1"], plans.Client("other").Settings.Seeds);
    }

    [Fact]
    public void An_environment_variable_is_a_part_of_the_configuration()
    {
        Environment.SetEnvironmentVariable("Raft__Server", "n7");
        var environment = new ConfigurationBuilder().AddEnvironmentVariables().Build();
        Environment.SetEnvironmentVariable("Raft__Server", null);
        var services = new ServiceCollection().AddSingleton<IConfiguration>(environment);
        services.AddRaft(options =>
        {
            Assert.Equal("n7", options.Server);
            options.Members["n7"] = Address;
            options.Cluster = "hosted";
            options.DataDirectory = PathOf("n7");
            options.StateMachine = () => throw new NotSupportedException();
        });

        using var provider = services.BuildServiceProvider();

        Assert.Equal("n7", provider.GetRequiredService<RaftPlans>().Server("").Settings.Server.Value);
    }

    [Fact]
    public async Task The_host_does_not_start_with_mistakes_and_names_all_of_them()
    {
        using var host = Host(
            services => services.AddRaft(),
            ("Raft:Clustre", "orders"), ("Raft:Server", "n 1"), ("Raft:Members:n1", "127.0.0.1"),
            ("Raft:HeartbeatInterval", "soon"), ("Raft:Tls:Enabled", "true"), ("Raft:Groups:orders:Server", "n1"));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        string[] expected =
        [
            "Raft:Clustre is not a setting. Did you mean Raft:Cluster?", "Cluster is missing.", "Server is 'n 1'.",
            "Members: the address \"127.0.0.1\"", "Raft:HeartbeatInterval is 'soon'.", "DataDirectory is missing.",
            "StateMachine is missing", "raft.tls.certificate is not set", "raft.tls.authorities is not set",
            "Raft:Groups:orders has no effect",
        ];
        Assert.All(expected, start => Assert.Single(refused.Failures, mistake => mistake.StartsWith(start, StringComparison.Ordinal)));
        Assert.Equal(expected.Length, refused.Failures.Count());
    }

    [Fact]
    public void A_service_that_asks_for_a_client_gets_the_mistakes_of_its_server()
    {
        using var host = Host(services => services.AddRaft(options =>
        {
            Server(options);
            options.Cluster = "";
        }));

        var refused = Assert.Throws<OptionsValidationException>(() => host.Services.GetRequiredService<IRaftClient>());

        Assert.Equal(["Cluster is missing. It has no default."], refused.Failures);
    }

    [Fact]
    public async Task Settings_without_effect_are_mistakes()
    {
        using var host = Host(
            services => services.AddRaftClient(options => options.Cluster = "orders"),
            ("Raft:Seeds:0", "127.0.0.1:4061"), ("Raft:Client:Seeds:0", "127.0.0.1:4061"), ("Raft:Client:ListnOn", "::1"));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Equal(
            [
                "Raft:Client:ListnOn is not a setting. Did you mean Raft:Client:ListenOn?",
                "Raft:Seeds has no effect: this application has only a client. Its settings are in Raft:Client.",
            ], refused.Failures);
    }

    [Theory]
    [InlineData("Tls", "true", "Tls is a single value")]
    [InlineData("Members", "n1=127.0.0.1:1", "Members is a single value")]
    [InlineData("Groups:stock:Server", "n1", "Groups has no effect")]
    public async Task A_value_of_the_wrong_shape_is_a_mistake(string key, string value, string mistake)
    {
        using var host = Host(services => services.AddRaft("orders", Server), ($"Raft:Groups:orders:{key}", value));

        var refused = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync());

        Assert.Contains($"Raft:Groups:orders:{mistake}", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_named_group_has_a_section_of_its_own()
    {
        using var host = Host(
            services => services.AddRaft("orders", options => options.StateMachine = () => throw new NotSupportedException()),
            ("Raft:Groups:orders:Cluster", "shop"), ("Raft:Groups:orders:Server", "n1"),
            ("Raft:Groups:orders:Members:n1", Address), ("Raft:Groups:orders:DataDirectory", "data"));

        var server = host.Services.GetRequiredService<RaftPlans>().Server("orders").Settings;

        Assert.Equal(("shop", "orders"), (server.Cluster.Value, server.Group.Value));
    }

    [Fact]
    public void Settings_outside_the_sections_of_named_groups_are_mistakes()
    {
        using var host = Host(
            services =>
            {
                services.AddRaft("orders", Server);
                services.AddRaft("stock", Server);
            },
            ("Raft:Cluster", "shop"), ("Raft:Groups:stok:Cluster", "shop"));
        var options = host.Services.GetRequiredService<IOptionsMonitor<RaftOptions>>();

        var refused = Assert.Throws<OptionsValidationException>(() => options.Get("orders"));

        Assert.Equal(["Raft:Cluster", "Raft:Groups:stok"], refused.Failures.Select(mistake => mistake.Split(' ')[0]));
        Assert.NotNull(options.Get("stock"));
    }
}
