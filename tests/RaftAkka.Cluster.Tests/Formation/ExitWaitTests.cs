using RaftAkka.Cluster.Formation;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Formation;

public sealed class ExitWaitTests
{
    private readonly ManualClock _clock = new();
    private volatile bool _isUnseen;

    [Fact]
    public void A_node_does_not_wait_if_no_older_one_has_to_see_its_exit() =>
        Assert.True(ExitWait.AwaitSeenAsync(() => _isUnseen, _clock).IsCompletedSuccessfully);

    [Fact]
    public async Task A_node_stays_until_its_exit_is_seen_and_then_for_the_last_write()
    {
        _isUnseen = true;
        var waiting = ExitWait.AwaitSeenAsync(() => _isUnseen, _clock);
        _clock.Advance(TimeSpan.FromSeconds(3));
        await _clock.TimerAsync(ExitWait.PollInterval);

        _isUnseen = false;
        _clock.Advance(ExitWait.PollInterval);
        await _clock.TimerAsync(ExitWait.Margin);
        Assert.False(waiting.IsCompleted);

        _clock.Advance(ExitWait.Margin);
        await waiting.WaitAsync(Patience.Limit);
    }
}
