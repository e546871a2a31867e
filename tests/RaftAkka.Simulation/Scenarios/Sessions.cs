using RaftAkka.TestKit.Worlds;

namespace RaftAkka.Simulation.Scenarios;

/// <summary>Sessions that expire by the time in the log. The timeout is two seconds.</summary>
public sealed class Sessions
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    [Theory, Numbers(1, 10)]
    public void A_retry_after_an_expiry_is_not_applied_and_reported_as_unknown(int seed)
    {
        var story = Begin((ulong)seed);
        story.Puts("ann", "k");
        story.User("ann").Timeout = TimeSpan.FromMinutes(1);

        var applied = story.PutsUnheard("ann", "k");
        story.RunFor(3 * Timeout);

        story.PutEndsAsUnknown("ann", applied);
        story.Puts("ann", "k");   // In a new session.
        story.EndsWell();
    }

    [Fact]
    public void An_idle_client_does_not_notice_that_its_session_expired()
    {
        var story = Begin(seed: 1);
        story.Puts("ann", "k");
        story.CutsOff("ann");
        story.RunFor(3 * Timeout);
        story.RunUntil(() => story.World.Sessions.Count == 0, "ann's session expires");
        story.World.Network.MendAll();

        story.Puts("ann", "k");

        story.EndsWell();
    }

    [Fact]
    public void An_idle_client_keeps_its_session_across_leader_changes()
    {
        var story = Begin(seed: 1);
        story.Puts("ann", "k");
        for (var change = 0; change < 4; change++)
        {
            story.RunFor(3 * Timeout);
            var old = story.Leader;
            old.Kill("for a change");
            story.RunUntil(() => story.World.Leader is { } next && next != old, "there is another leader");
            old.Start();
        }

        story.RunFor(3 * Timeout);

        Assert.Equal((1, 1), (story.World.Sessions.Count, story.World.Sessions.CountMax));
        story.Puts("ann", "k");
        Assert.Equal(1, story.World.Sessions.CountMax);   // The same one.
        story.EndsWell();
    }

    [Fact]
    public void Time_without_a_leader_expires_no_session()
    {
        var story = Begin(seed: 1);
        story.Puts("ann", "k");
        story.RunFor(Timeout);
        var time = story.World.Sessions.Time;
        story.LosesAllPower("for an hour");
        story.RunFor(TimeSpan.FromHours(1));

        story.World.StartServers();
        story.RunFor(3 * Timeout);

        Assert.InRange(story.World.Sessions.Time - time, Timeout, 4 * Timeout);
        Assert.Equal((1, 1), (story.World.Sessions.Count, story.World.Sessions.CountMax));
        story.EndsWell();
    }

    [Fact]
    public void An_idle_cluster_without_sessions_writes_nothing()
    {
        var story = Begin(seed: 1);
        story.Puts("ann", "k");
        story.CutsOff("ann");
        story.RunUntil(() => story.World.Sessions.Count == 0, "ann's session expires");
        var last = story.World.Protocol.CommittedIndex;

        story.RunFor(TimeSpan.FromMinutes(5));

        Assert.Equal(last, story.World.Protocol.CommittedIndex);
        story.EndsWell();
    }

    [Theory, Numbers(1, 10)]
    public void A_server_restored_from_a_snapshot_has_the_same_sessions_as_the_others(int seed)
    {
        var story = Begin((ulong)seed);
        story.Puts("ann", "k");
        story.Puts("bea", "k");
        var absent = story.Followers[0];
        absent.Kill("to fall behind");

        // Ann's session expires while the follower is away, and bea's does not.
        story.CutsOff("ann");
        story.Puts("bea", "k", times: 40, pause: Timeout / 10);

        absent.Start();
        story.RunUntil(() => story.World.Protocol.Installations > 0, "it is sent a snapshot");
        story.World.Network.MendAll();

        story.Puts("ann", "k");
        story.RunFor(3 * Timeout);
        story.EndsWell();   // The world compares the sessions of all servers at every step.
        Assert.True(story.World.Sessions.Compared > 20, "sessions were hardly compared");
    }

    private static Story Begin(ulong seed)
    {
        var story = new Story(3, seed, node: new WorldSettings().Node with
        {
            SessionTimeout = Timeout, SnapshotEveryEntries = 12, SnapshotKeepEntries = 0, SnapshotsKept = 1,
        }, client: new WorldSettings().Client with { KeepAliveInterval = Timeout / 8 });
        story.World.StartServers();
        _ = story.Leader;
        return story;
    }
}
