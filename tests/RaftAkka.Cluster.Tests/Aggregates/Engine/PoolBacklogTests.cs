using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Dispatch;
using RaftAkka.Testing;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>The pool here is a list, and runs an item only when a test says so.</summary>
public sealed class PoolBacklogTests
{
    private readonly List<IThreadPoolWorkItem> _queued = [];
    private readonly ManualClock _clock = new();
    private readonly PoolWork _work;
    private long _completed;

    public PoolBacklogTests() => _work = new((item, _) => _queued.Add(item));

    [Fact]
    public async Task Work_that_waits_behind_a_flood_runs_once_without_the_pool()
    {
        var (earlier, later) = (new TaskCompletionSource(), new TaskCompletionSource());
        WatchBacklog();
        _work.Run(earlier.SetResult);

        Pass(PoolBacklog.WaitMax, completed: 100);
        _work.Run(later.SetResult);

        await Task.WhenAll(earlier.Task, later.Task).WaitAsync(Patience.Limit);
        Assert.All(_queued, item => item.Execute());
    }

    [Fact]
    public void A_backlog_lasts_while_items_leave_the_pools_queue_late()
    {
        var backlog = WatchBacklog();

        Assert.False(ExistsAfterWait(PoolBacklog.WaitMax / 2));
        Assert.True(ExistsAfterWait(PoolBacklog.WaitMax));
        Assert.True(ExistsAfterWait(PoolBacklog.Memory));
        Pass(PoolBacklog.Memory, completed: 100);
        Assert.False(ExistsAfterWait(TimeSpan.Zero));

        bool ExistsAfterWait(TimeSpan wait)
        {
            _work.Run(static () => { });
            Pass(wait, completed: 100);
            _queued[^1].Execute();
            return backlog.Exists;
        }
    }

    // Its application does not run, so its servers must fall silent, and let others lead.
    [Fact]
    public void A_pool_that_completes_nothing_gets_no_relief()
    {
        var backlog = WatchBacklog();
        _work.Run(static () => { });

        Pass(PoolBacklog.Memory, completed: 0);
        _work.Run(static () => { });

        Assert.False(backlog.Exists);
    }

    private PoolBacklog WatchBacklog()
    {
        var backlog = new PoolBacklog(_clock, () => _completed);
        _work.RelieveDuring(backlog);
        return backlog;
    }

    private void Pass(TimeSpan time, int completed)
    {
        _clock.Advance(time);
        _completed += completed;
    }
}
