using RaftAkka.Machine;
using RaftAkka.Simulation.Workloads;
using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Which memory limit the leader writes to the log, and when.</summary>
public sealed class MemoryLimits
{
    private const long OlderRelease = 0;
    private const long Small = 4_000;
    private const long Large = 6_000;

    private readonly Dictionary<ServerId, long> _capacities = [];
    private readonly Story _story;

    public MemoryLimits()
    {
        _story = new Story(servers: 5, machine: RegisterWorkload.Store with
        {
            Capacity = (_, server) => _capacities.GetValueOrDefault(server, Large),
            Release = server => _capacities.GetValueOrDefault(server, Large) == OlderRelease
                ? ReleaseLevel.V011
                : ReleaseLevel.Current,
        });
        _story.World.StartServers();
        _story.Puts("ann", "first");
    }

    private long Limit => ((IManagedState)_story.Leader.Machine).Usage.MemoryLimit;

    [Fact]
    public void A_small_store_has_nothing_in_its_log_that_an_older_release_cannot_read()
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

    [Theory]
    [InlineData(Small)]
    [InlineData(OlderRelease)]
    public void A_new_leader_respects_a_member_that_is_down(long capacity)
    {
        var follower = _story.Followers[0];
        Restarts(follower, capacity);

        Story.Kills([follower, _story.Leader], "by the story");
        Grows();

        Assert.Equal(capacity, Limit);
    }

    [Fact]
    public void The_limit_waits_for_the_end_of_a_rolling_upgrade()
    {
        var last = _story.Followers[0];
        Restarts(last, OlderRelease);
        Grows();
        Assert.Equal(0, Limit);

        Restarts(last, Large);
        Assert.Equal(Large, Limit);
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

    // Seed 9405276.
    [Fact]
    public void A_dead_member_of_an_older_release_does_not_freeze_a_limit_that_has_begun()
    {
        var older = _story.Followers[0];
        Grows();
        Restarts(older, OlderRelease);
        Story.Kills([older, _story.Leader], "by the story");
        _story.RunFor(3 * Story.Second);

        Restarts(_story.Followers.First(follower => follower.IsUp), Small);
        _story.RunFor(3 * Story.Second);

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
