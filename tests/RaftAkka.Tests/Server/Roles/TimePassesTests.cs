using RaftAkka.Dispatch;
using RaftAkka.Settings;
using RaftAkka.Tests.Server.Cast;
using RaftAkka.Tests.Support;
using static RaftAkka.Testing.Logs;

namespace RaftAkka.Tests.Server.Roles;

/// <summary>Time passes between two clock reads: the thread is preempted, or a garbage collection runs.</summary>
public sealed class TimePassesTests : ServerStory
{
    private ManualScheduler Scheduler => (ManualScheduler)Sys.Scheduler;

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void An_election_timeout_between_two_clock_reads_is_handled(int look)
    {
        FollowsAnn(term: 5, log: [5]);
        Wait(1);
        Ann.Beats(5, Id(1, 5));   // The last that it hears of Ann: 1 ms after its timer was started.

        var looks = 0;
        Scheduler.TimePerClockRead = () => ++looks == look ? Milliseconds(2) : TimeSpan.Zero;
        Every(Milliseconds(1), times: 600, () => looks = 0);

        Scheduler.TimePerClockRead = null;
        Assert.NotEqual(ServerRole.Follower, Role().Role);
    }

    [Fact]
    public void A_broken_connections_timeout_between_two_clock_reads_is_handled()
    {
        Settings = Settings with { Reads = ReadMode.Lease };
        FollowsAnn(term: 5, log: [5]);
        Wait(249);   // A millisecond before its promise ends.
        var looks = 0;
        Scheduler.TimePerClockRead = () => ++looks == 2 ? Milliseconds(2) : TimeSpan.Zero;

        Ann.Says(new RaftAkka.Peers.PeerConnectionLost(Ann.Id));

        Scheduler.TimePerClockRead = null;
        Assert.Equal(5, Role().Term);
    }

    [Fact]
    public void A_negative_delay_means_at_once()
    {
        var probe = CreateTestProbe();

        Scheduler.TellAfter(TimeSpan.FromTicks(-1), probe.Ref, "due");
        Pass(TimeSpan.Zero);

        Assert.Equal("due", probe.ReceiveOne(TimeSpan.Zero));
    }
}
