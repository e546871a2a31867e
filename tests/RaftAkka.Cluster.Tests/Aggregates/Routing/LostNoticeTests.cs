namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>Messages and reminders whose notices a silent instance has lost.</summary>
public sealed class LostNoticeTests : RoutingTest
{
    [Theory]
    [InlineData(true), InlineData(false)]
    public void A_message_follows_to_the_stand_in(bool isKilled)
    {
        Start<Logbook>();
        var sender = IdInOtherShard("a");
        Do(() => Sharding.Place(Caller.Router.ShardOf(sender), Other));
        Do(() => Silence(isKilled));
        Pass(seconds: 5);

        Send(new Forward("a", "1"), seconds: 1, sender);

        Assert.Empty(Pending());
        Assert.Equal("1", Read());
    }

    [Theory]
    [InlineData(false, 0), InlineData(true, 5.2)]
    public void A_message_that_a_killed_instance_has_claimed_is_not_held_for_its_back_off(
        bool refusesLists, double seconds)
    {
        Start<Logbook>();
        RefusesLists = refusesLists;
        foreach (var node in Sharding.Nodes)
            node.BeforeNotice = () =>
            {
                if (!Sharding.Nodes.Exists(one => one.IsClosed)) KillAndMoveShards(node);
            };

        Send(new Forward("a", "1"), seconds: 0.1, id: "b");
        Assert.Equal(refusesLists, Pending().Count == 1);
        Pass(seconds);

        Assert.Empty(Pending());

        void KillAndMoveShards(VirtualNode claimant)
        {
            Sharding.Kill(claimant);
            Array.Fill(Sharding.Homes, claimant == Other ? Caller : Other);
        }
    }

    [Theory]
    [InlineData(5, 0.6), InlineData(30, 10)]
    public void A_notice_that_a_home_has_lost_comes_again_when_the_shard_answers(int backoff, double silence)
    {
        Start<LogbookWithServices>($"akka.raft-reminders.min-backoff = {backoff} s");
        var sender = IdInOtherShard("a");
        Do(() => Sharding.Place(Caller.Router.ShardOf(sender), Other));
        Do(() => Victim.IsClosed = true);
        Do(Victim.Clock.Pause);
        Send(new Forward("a", "1"), seconds: 0.1, sender);
        Do(() => Sharding.Place(Caller.Router.ShardOf("a"), home: null));
        Pass(silence);

        Do(() => Sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 0.2);

        Assert.Empty(Pending());
    }

    [Fact]
    public void A_reminder_follows_to_the_stand_in()
    {
        Start<Logbook>();
        foreach (var node in Sharding.Nodes) node.BeforeNotice = Victim.Clock.Pause;

        Send(new Remind(Service, "1"), seconds: 2);

        Assert.Empty(Pending());
    }

    [Fact]
    public void The_search_for_lost_notices_ends_no_back_off()
    {
        Start<Logbook>();
        var runs = 0;
        Logbook.Services[Service] = _ => Task.FromException(new IOException($"Run {++runs} fails."));
        Send(new Remind(Service, "1"), seconds: 0.5);

        Do(() => Sharding.Kill(Other));
        Pass(seconds: 2.8);   // The shortest back-off is 3.3 s.

        Assert.Equal(1, runs);
    }
}
