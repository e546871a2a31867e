using RaftAkka.Machine;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Which memory limit the leader writes to the log, and when.</summary>
public sealed class MemoryLimits
{
    private const long Small = 4_000;
    private const long Large = 6_000;

    private readonly Dictionary<ServerId, long> _capacities = [];
    private readonly Story _story;

    public MemoryLimits()
    {
        _story = new Story(servers: 5, machine: RegisterWorkload.Store with
        {
            Capacity = (_, server) => _capacities.GetValueOrDefault(server, Large),
        });
        _story.World.StartServers();
        _story.Puts("ann", "first");
    }

    private long Limit => ((IManagedState)_story.Leader.Machine).Usage.MemoryLimit;

    [Fact]
    public void A_small_store_has_no_limit_in_its_log()
    {
        _story.RunFor(3 * Story.Second);

        Assert.Equal(0, Limit);
    }

    [Fact]
    public void The_limit_follows_the_smallest_voter_down_and_up()
    {
        var follower = _story.Followers[0];
        Grows();
        Assert.Equal(Large, Limit);

        Restarts(follower, Small);
        Assert.Equal(Small, Limit);

        Restarts(follower, 2 * Large);
        Assert.Equal(Large, Limit);
        _story.EndsWell();
    }

    [Fact]
    public void A_new_leader_respects_a_member_that_is_down()
    {
        var follower = _story.Followers[0];
        Restarts(follower, Small);

        Story.Kills([follower, _story.Leader], "by the story");
        Grows();

        Assert.Equal(Small, Limit);
    }

    [Fact]
    public void A_cluster_that_restarts_without_its_smallest_voter_keeps_the_limit()
    {
        var small = _story.Followers[0];
        Restarts(small, Small);
        Grows();

        _story.LosesAllPower("by the story");
        Story.Starts(_story.World.Servers.Where(server => server != small));
        _story.RunFor(5 * Story.Second);

        Assert.Equal(Small, Limit);
    }

    [Fact]
    public void A_leader_that_has_not_heard_all_voters_yet_passes_on_no_guess()
    {
        var small = _story.Followers[0];
        Restarts(small, Small);
        Grows();
        _story.LosesAllPower("by the story");
        Story.Starts(_story.World.Servers.Where(server => server != small));

        var first = _story.Leader;
        _story.RunFor(Story.Second / 10);
        first.Kill("before it gives up on the small voter");
        _story.RunFor(5 * Story.Second);

        Assert.Equal(Small, Limit);
    }

    private void Grows()
    {
        _story.Puts("ann", Enumerable.Range(0, 15).Select(number => $"key{number}"));
        _story.RunFor(3 * Story.Second);
    }

    private void Restarts(SimulatedServer server, long capacity)
    {
        _capacities[server.Id] = capacity;
        server.Kill("for another heap or release");
        server.Start();
        _story.RunFor(3 * Story.Second);
    }
}
