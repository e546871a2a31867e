using RaftAkka.Client;
using RaftAkka.Cluster.Reporting;
using RaftAkka.Protocol;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>Which instances the page still counts after the Akka cluster has forgotten them.</summary>
public sealed class MissingInstancesTests
{
    private readonly MissingInstances _missing = new();

    [Fact]
    public void A_dead_instance_is_missing_until_it_has_joined_again_or_its_server_is_removed()
    {
        Assert.Equal("a Reported, b Reported", See([Report("a"), Report("b")], Running("a"), Running("b")));

        Assert.Equal("a Reported, b Missing", See([Report("a")], Running("a"), Dead("b")));
        Assert.Equal("a Reported, b Missing", See([Report("a")], Running("a"), Running("b")));
        Assert.Equal("a Reported", See([Report("a")], Running("a")));
    }

    [Fact]
    public void An_instance_that_has_died_before_the_first_look_is_counted_once()
    {
        var unreachable = new InstanceAnswer.Silent("b:2552", "b:2552", "");

        Assert.Equal("a Reported, b Silent", See([Report("a"), unreachable], Running("a"), Dead("b")));
        Assert.Equal("a Reported, b Missing", See([Report("a")], Running("a"), Dead("b")));
    }

    [Fact]
    public void The_servers_of_the_tool_are_no_instances()
    {
        Assert.Equal("client Reported", See([Report("client")], Running("a"), Dead("b")));
        Assert.Equal("a Reported", See([Report("a")], Running("a"), Running("b")));
    }

    private static InstanceAnswer.Reported Report(string name) =>
        new(new(name, "0.9.0", IsReady: true, [], []), $"{name}:2552");

    private static MemberStatus Dead(string id) => new(new ServerId(id), $"{id}:4051", Status: null, "");

    private static MemberStatus Running(string id) => Dead(id) with
    {
        Status = new(new(id), ServerRole.Follower, new(new Term(1), null, []), default, default, default),
    };

    private string See(InstanceAnswer[] answers, params MemberStatus[] servers) =>
        string.Join(", ", _missing.AddTo(answers, servers).Select(one => $"{one.Name} {one.GetType().Name}"));
}
