using RaftAkka.AspNetCore;
using RaftAkka.Client;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Reporting;

/// <summary>How long an application observes its groups for the page.</summary>
public sealed class ViewedFeedsTests
{
    [Fact]
    public async Task The_feeds_outlast_a_reload_and_end_when_nobody_has_come_for_a_while()
    {
        var (clock, starts) = (new ManualClock(), 0);
        var never = new TaskCompletionSource<ClusterStatus>();
        var feeds = new ViewedFeeds(
            () =>
            {
                starts++;
                return [new(new(new("shop"), observer: null), () => never.Task, clock)];
            },
            clock);

        await ViewAfterAsync(TimeSpan.Zero);
        await ViewAfterAsync(ViewedFeeds.IdleTimeout * 0.9);
        await ViewAfterAsync(ViewedFeeds.IdleTimeout * 0.9);
        Assert.Equal(1, starts);

        await ViewAfterAsync(ViewedFeeds.IdleTimeout);
        Assert.Equal(2, starts);

        Task ViewAfterAsync(TimeSpan time)
        {
            clock.Advance(time);
            return feeds.ViewAsync(_ => Task.CompletedTask);
        }
    }
}
