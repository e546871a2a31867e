using RaftAkka.Dispatch;

namespace RaftAkka.Tests.Dispatch;

public sealed class StandbyThreadsTests
{
    private readonly StandbyThreads _threads = new(threadsMax: 1, idleTimeout: TimeSpan.FromSeconds(1));

    [Fact]
    public async Task Work_goes_to_the_pool_while_all_threads_block()
    {
        using var hasRun = new ManualResetEventSlim();
        var later = new Work(hasRun.Set);
        var blocking = new Work(() =>
        {
            _threads.Run(later);
            Assert.True(hasRun.Wait(Patience.Limit));
        });
        _threads.Run(blocking);

        await Task.WhenAll(blocking.Ended, later.Ended);
        Assert.True(later.WasOnPool);
    }

    [Fact]
    public async Task Work_leaves_no_context_to_the_next()
    {
        var local = new AsyncLocal<string?>();
        var next = new Work(() => Assert.Equal((null, null), (local.Value, SynchronizationContext.Current)));
        var first = new Work(() =>
        {
            local.Value = "left";
            SynchronizationContext.SetSynchronizationContext(new SynchronizationContext());
        });
        _threads.Run(first);
        await first.Ended;

        Assert.True(SpinWait.SpinUntil(() => _threads.TryRun(next), Patience.Limit));

        await next.Ended;
    }

    [Fact]
    public async Task No_work_is_lost_while_threads_end()
    {
        var threads = new StandbyThreads(threadsMax: 2, idleTimeout: TimeSpan.Zero);
        Work[] all = [.. Enumerable.Range(0, 500).Select(_ => new Work(() => { }))];
        foreach (var work in all) threads.Run(work);

        await Task.WhenAll(all.Select(work => work.Ended));
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    public async Task A_servers_work_waits_for_a_pool_that_may_be_starved(long waiting, bool isOnPool)
    {
        var threads = new StandbyThreads(threadsMax: 1, TimeSpan.Zero) { WaitingOnPool = () => waiting };
        var work = new Work(() => { });

        threads.RunIfPoolIsIdle(work);

        await work.Ended;
        Assert.Equal(isOnPool, work.WasOnPool);
    }

    private sealed class Work(Action run) : IThreadPoolWorkItem
    {
        private readonly TaskCompletionSource<Thread> _ended =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<Thread> Ended => _ended.Task.WaitAsync(Patience.Limit);

        public bool WasOnPool { get; private set; }

        public void Execute()
        {
            WasOnPool = Thread.CurrentThread.IsThreadPoolThread;
            if (Record.Exception(run) is { } failure) _ended.SetException(failure);
            else _ended.SetResult(Thread.CurrentThread);
        }
    }
}
