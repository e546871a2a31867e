using System.Net;
using Akka.Configuration;
using RaftAkka.Cluster.Groups;
using RaftAkka.Settings;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Cluster.Tests.Groups;

public sealed class ClusterPlanTests : IDisposable
{
    private const string Three = "servers = \"shop-{0..2}:4051\", data-directory = data";

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_listed_machine_hosts_both_groups_in_one_directory()
    {
        var plan = Plan(Three, hostName: "shop-1");

        Assert.Equal(("shop-1:4051", true, true), (plan.Address, plan.IsListed, plan.MayFound));
        Assert.Equal(("shop-1", "shop-1"), Locate(Three, hostName: "shop-1").RemotingHosts());
        Assert.Equal(Path.Combine("data", "journal"), JournalOf(plan)!.DataDirectory);
        Assert.Equal(Path.Combine("data", "leases"), plan.PlanStore().Server!.Settings.DataDirectory);
    }

    [Theory, InlineData("web-7a"), InlineData("shop-3"), InlineData("frontend")]
    public void Another_machine_is_a_client(string hostName)
    {
        var plan = Plan(Three, hostName);

        Assert.Equal((false, false), (plan.IsListed, plan.MayFound));
        Assert.Null(JournalOf(plan));
    }

    [Theory]
    [InlineData($"{Three}, auto-initialize = off")]
    [InlineData($"{Three} }}\nakka.persistence.journal.raft {{ auto-initialize = off")]
    [InlineData("servers = \"dns:shop-1:4051\", data-directory = data")]
    public void Some_servers_leave_the_founding_to_an_operator(string section) =>
        Assert.True(Plan(section, hostName: "shop-1") is { IsListed: true, MayFound: false });

    [Fact]
    public void A_server_whose_record_is_late_does_not_become_a_client()
    {
        var lookups = 0;
        var search = new AddressSearch
        {
            HostName = () => "3f9c",
            Interfaces = () => [IPAddress.Parse("192.0.2.1")],
            Lookup = _ => Task.FromResult<IPAddress[]>(++lookups > 2 ? [IPAddress.Parse("192.0.2.1")] : []),
            RetryDelay = TimeSpan.Zero,
            Log = _ => { },
        };

        var location = new NodeLocation(
            new ClusterSection(Hocon("servers = \"shop:4051\", data-directory = data")), search);

        Assert.True(location.IsListed);
    }

    [Theory]
    [InlineData(Three, "2001:db8::1", true)]
    [InlineData(Three, "2001:db8::1 192.0.2.1", false)]
    [InlineData("servers = \"missing:4051,shop-1:4051\"", "2001:db8::1", true)]
    [InlineData("data-directory = data", "2001:db8::1", false)]
    public void Names_without_an_IPv4_record_need_IPv6(string section, string records, bool expected)
    {
        var search = new AddressSearch
        {
            HostName = () => "shop-1",
            Interfaces = () => [IPAddress.Parse("2001:db8::1")],
            Lookup = host => Task.FromResult<IPAddress[]>(
                host == "shop-1" ? [.. records.Split(' ').Select(IPAddress.Parse)] : []),
        };

        var location = new NodeLocation(new ClusterSection(Hocon(section)), search);

        Assert.Equal(expected, location.HasOnlyIPv6());
    }

    [Fact]
    public void A_file_can_have_the_list_and_the_directory()
    {
        File.WriteAllText(
            _folder["raft.conf"], $"raft {{ {Three}, cluster-id = sales, listen = \"0.0.0.0:4051\" }}");

        var section = $"config-file = \"{_folder["raft.conf"].Replace('\\', '/')}\"";

        var plan = Plan(section, hostName: "shop-1");

        Assert.Equal(("0.0.0.0", "shop-1"), Locate(section, hostName: "shop-1").RemotingHosts());
        Assert.Equal("sales", plan.ClusterId);
        Assert.Equal(Path.Combine(_folder["data"], "journal"), JournalOf(plan)!.DataDirectory);
    }

    [Theory, InlineData("", 60), InlineData(", session-timeout = 7 minutes", 7)]
    public void The_section_takes_precedence_over_the_defaults_for_development(string more, int minutes)
    {
        var plan = Plan($"data-directory = data{more}", hostName: "shop-1");

        var journal = plan.PlanJournal("akka.persistence.journal.raft.session-timeout = 60 minutes");

        Assert.Equal(TimeSpan.FromMinutes(minutes), journal.Server!.Settings.SessionTimeout);
    }

    [Theory]
    [InlineData("", "raft.servers is missing")]
    [InlineData("data-directory = data, address = \"shop-1:4051\"", "raft.servers is missing")]
    [InlineData("servers = [shop-1], data-directory = data", "raft.servers: \"shop-1\"")]
    [InlineData($"{Three}, address = shop-1", "raft.address")]
    [InlineData($"{Three}, address = \"192.0.2.1:4051\"", "which raft.servers calls shop-1:4051")]
    [InlineData($"{Three}, group = orders", "raft.group has no use here")]
    [InlineData("servers = \"127.0.0.1:{4051..4053}\", data-directory = data", "Several of raft.servers")]
    public void A_mistake_is_named(string section, string expected) => Assert.Contains(
        expected, Assert.Throws<RaftConfigurationException>(() => Plan(section, "shop-1")).Message,
        StringComparison.Ordinal);

    private static RaftNodeSettings? JournalOf(ClusterPlan plan) =>
        plan.PlanJournal(Config.Empty).Server?.Settings;

    private static Config Hocon(string section) => ConfigurationFactory
        .ParseString($"akka.raft-cluster {{ {section} }}\nakka.loglevel = INFO")
        .WithFallback(RaftCluster.DefaultConfiguration());

    private static ClusterPlan Plan(string section, string hostName)
    {
        var location = Locate(section, hostName);
        return new(location.Published.WithFallback(Hocon(section)), "shop", location);
    }

    private static NodeLocation Locate(string section, string hostName) => new(
        new ClusterSection(Hocon(section)),
        new AddressSearch
        {
            HostName = () => hostName,
            Interfaces = () => [IPAddress.Parse("192.0.2.1")],
            Lookup = host => Task.FromResult<IPAddress[]>(
                [IPAddress.Parse(host == hostName ? "192.0.2.1" : "192.0.2.2")]),
        });
}
