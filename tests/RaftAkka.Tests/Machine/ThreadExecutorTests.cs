using RaftAkka.Machine;
using RaftAkka.Tests.Support;

namespace RaftAkka.Tests.Machine;

/// <summary>All servers of a process share the executor's threads, so no other test may run.</summary>
[Collection(Alone.Name)]
public sealed class ThreadExecutorTests
{
    // On two cores, two blocked threads of the pool would hold up the heartbeats.
    [Fact]
    public async Task All_readers_run_at_the_same_time_and_leave_the_pool_free()
    {
        var executor = ThreadExecutor.Instance;
        using var together = new Barrier(executor.ReadersMax);

        var readers = await Task.WhenAll(Enumerable.Range(0, executor.ReadersMax).Select(_ => ReadAsync()));

        Assert.True(readers.Length >= 2);
        Assert.All(readers, reader => Assert.Equal((MetOthers: true, IsOnPool: false), reader));

        Task<(bool MetOthers, bool IsOnPool)> ReadAsync()
        {
            var read = new TaskCompletionSource<(bool, bool)>(
                TaskCreationOptions.RunContinuationsAsynchronously);
            executor.Run(() => read.SetResult(
                (together.SignalAndWait(Patience.Limit), Thread.CurrentThread.IsThreadPoolThread)));
            return read.Task;
        }
    }
}
