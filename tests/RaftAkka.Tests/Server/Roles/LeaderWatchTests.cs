using RaftAkka.Server.Roles;
using RaftAkka.Tests.Server.Cast;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>How long a server waits for its leader: 300 ms, or if the connection broke, until its lease of 100 ms ends.</summary>
public sealed class LeaderWatchTests
{
    private readonly LeaderWatch _watch = new(ServerFixture.Ann, now: default, Ms(300), voteLease: Ms(100));

    [Fact]
    public void Each_message_of_the_leader_restarts_the_timeout()
    {
        _watch.OnHeard(ServerFixture.Ann, Ms(200));

        Assert.False(_watch.HasElapsed(Ms(499)));
        Assert.True(_watch.HasElapsed(Ms(500)));
    }

    [Fact]
    public void A_broken_connection_ends_the_timeout_with_the_lease_unless_the_leader_sends()
    {
        _watch.OnDisconnected();
        Assert.True(_watch.HasLiveLeader(Ms(99), electionTimeoutMin: Ms(250)));
        Assert.False(_watch.HasLiveLeader(Ms(100), electionTimeoutMin: Ms(250)));

        _watch.OnHeard(ServerFixture.Ann, Ms(100));
        Assert.Equal(Ms(400), _watch.Deadline);
    }

    private static TimeSpan Ms(int milliseconds) => TimeSpan.FromMilliseconds(milliseconds);
}
