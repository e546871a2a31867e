namespace RaftAkka.Tests;

public sealed class NodeLifecycleTests
{
    private static readonly Dictionary<string, Action<NodeLifecycle>> Events = new()
    {
        ["start"] = life => life.OnStarted(actors: 1),
        ["restart"] = life => life.Restart(TimeSpan.Zero),
        ["pause"] = life => life.Pause(),
        ["stop"] = life => life.OnActorStopped(),
        ["resume"] = life => life.Resume(),
        ["fail"] = life => life.Fail(),
    };

    [Theory]
    [InlineData("", "start: Running, pause: Paused, fail: Failed")]
    [InlineData("start", "restart: Restarting, pause: Pausing, fail: Failed")]
    [InlineData("start restart", "pause: Pausing, stop: Waiting, fail: Failed")]
    [InlineData("start pause", "pause: Pausing, stop: Paused, fail: Failed")]
    [InlineData("start pause stop", "pause: Paused, resume: Waiting, fail: Failed")]
    [InlineData("start fail", "fail: Failed")]
    public void Each_state_allows_these_events_and_no_others(string history, string allowed) =>
        Assert.Equal(
            allowed, string.Join(", ", Events.Keys.Select(next => Try(history, next)).OfType<string>()));

    [Fact]
    public void A_restart_waits_for_the_last_actor()
    {
        var life = new NodeLifecycle();
        life.OnStarted(actors: 2);
        life.Restart(TimeSpan.FromSeconds(1));

        life.OnActorStopped();
        Assert.False(life.IsStartDue(life.Restarts));

        life.OnActorStopped();
        Assert.True(life.IsStartDue(life.Restarts));
        Assert.Equal(TimeSpan.FromSeconds(1), life.RestartDelay);
    }

    [Fact]
    public void The_timer_of_a_restart_starts_nothing_after_a_pause()
    {
        var life = After("start restart stop");
        var timer = life.Restarts;

        life.Pause();
        Assert.False(life.IsStartDue(timer));

        life.Resume();
        Assert.False(life.IsStartDue(timer));
    }

    [Fact]
    public void A_node_stays_ready_through_a_restart_but_not_through_a_pause()
    {
        var life = After("start");
        life.OnReady();

        life.Restart(TimeSpan.Zero);
        life.OnActorStopped();
        Assert.True(life.HasBeenReady);

        life.Pause();
        life.Resume();
        Assert.False(life.HasBeenReady);
    }

    private static NodeLifecycle After(string history)
    {
        var life = new NodeLifecycle();
        foreach (var name in history.Split(' ', StringSplitOptions.RemoveEmptyEntries)) Events[name](life);
        return life;
    }

    private static string? Try(string history, string next)
    {
        var life = After(history);
        try
        {
            Events[next](life);
            return $"{next}: {life.State}";
        }
        catch (InvariantBrokenException)
        {
            return null;
        }
    }
}
