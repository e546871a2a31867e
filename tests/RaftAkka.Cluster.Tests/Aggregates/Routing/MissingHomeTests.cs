namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>The report of a shard that gets no home.</summary>
public sealed class MissingHomeTests : RoutingTest
{
    [Fact]
    public void A_shard_without_a_home_is_reported_despite_its_stand_in_until_it_has_one()
    {
        Start<Logbook>();
        Sharding.Cause = "A member lacks it.";
        Do(() => Array.Clear(Sharding.Homes));

        Assert.True(Send(new Write("1"), seconds: 19).IsCompletedSuccessfully);
        Assert.Null(Caller.Router.MissingHomes.Problem);
        var waiting = Send(new WriteChecked(Service, "2"), seconds: 31);

        const string Text =
            "A shard of the aggregate 'log' has had no home for 20 s, although all members were "
            + "reachable. A member lacks it.";
        Assert.Equal(Text, Caller.Router.MissingHomes.Problem);
        Assert.Contains(Text, waiting.Exception!.InnerException!.Message, StringComparison.Ordinal);
        Assert.InRange(Caller.Probes, 1, 15);
        Do(() => Sharding.Place(Caller.Router.ShardOf("a"), Other));
        Pass(seconds: 0.1);
        Assert.Null(Caller.Router.MissingHomes.Problem);
    }

    [Fact]
    public void The_time_with_an_unreachable_member_does_not_count_towards_that_report()
    {
        Start<Logbook>();
        Do(Victim.Clock.Pause);
        Send(new Write("1"), seconds: 10);
        Sharding.AreAllReachable = false;
        Pass(seconds: 30);
        Sharding.AreAllReachable = true;

        Pass(seconds: 19);
        Assert.Null(Caller.Router.MissingHomes.Problem);
        Pass(seconds: 2);
        Assert.NotNull(Caller.Router.MissingHomes.Problem);
    }
}
