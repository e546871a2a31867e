using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

/// <summary>The pool here is a list, and runs an item only when a test says so.</summary>
public sealed class PoolWorkTests
{
    private readonly List<IThreadPoolWorkItem> _queued = [];
    private readonly PoolWork _work;

    public PoolWorkTests() => _work = new((item, _) => _queued.Add(item));

    [Fact]
    public void Without_a_blocked_thread_the_pool_runs_each_item_in_its_own_order()
    {
        var runs = new List<string>();
        _work.Block().Dispose();
        _work.Run(() => runs.Add("first"));
        _work.Run(() => runs.Add("second"));

        _queued[1].Execute();
        _queued[0].Execute();

        Assert.Equal(["second", "first"], runs);
    }

    [Fact]
    public async Task While_a_thread_blocks_earlier_and_later_work_runs_once_without_the_pool()
    {
        var (earlier, later) = (new TaskCompletionSource(), new TaskCompletionSource());
        _work.Run(earlier.SetResult);

        using var blocking = _work.Block();
        await earlier.Task.WaitAsync(Patience.Limit);
        _work.Run(later.SetResult);
        await later.Task.WaitAsync(Patience.Limit);

        // A second SetResult would throw.
        Assert.All(_queued, item => item.Execute());
    }

    [Fact]
    public async Task Work_that_blocks_delays_no_other()
    {
        var (first, second) = (new TaskCompletionSource<bool>(), new TaskCompletionSource());
        _work.Run(() => first.SetResult(second.Task.Wait(Patience.Limit)));
        _work.Run(second.SetResult);

        using var blocking = _work.Block();

        Assert.True(await first.Task.WaitAsync(Patience.Limit));
    }
}
