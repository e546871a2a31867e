using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A step lasts until its refusals are counted. Each change of threads posts some work.</summary>
public sealed class FloodControlTests
{
    private const int Flood = FloodControl.RefusalsMin;

    private readonly Queue<int> _steps = [];
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly List<string> _changes = [];
    private readonly FloodControl _control;

    public FloodControlTests() => _control = new(
        new PoolWork(static (_, _) => { }), () => Refuse(_steps.TryDequeue(out var count) ? count : 0),
        () => OnChange("rest"), () => OnChange("wake"));

    [Fact]
    public async Task Accepted_work_passes_a_flood_and_the_threads_wake_when_the_refusals_slow_down()
    {
        await RunAsync([Flood, 3 * Flood, Flood - 1]);

        Assert.Equal(["rest, ahead", "rest, ahead", "wake, queued"], _changes);
    }

    [Fact]
    public async Task A_long_flood_is_also_tried_with_all_threads()
    {
        await RunAsync([.. Enumerable.Repeat(Flood, FloodControl.Cycle + 1), 0]);

        Assert.Equal(
            ["rest, ahead", "wake, ahead", "wake, ahead", "rest, ahead", "wake, queued"], _changes[^5..]);
    }

    private Task RunAsync(List<int> steps)
    {
        steps.ForEach(_steps.Enqueue);
        Refuse(Flood);
        return _ended.Task.WaitAsync(Patience.Limit);
    }

    private void Refuse(int count)
    {
        for (var n = 0; n < count; n++) _control.OnRefusal();
    }

    private void OnChange(string change)
    {
        var ran = new TaskCompletionSource<string>();
        _control.Post(() => ran.SetResult(Thread.CurrentThread.IsThreadPoolThread ? "queued" : "ahead"));
        _changes.Add($"{change}, {(ran.Task.Wait(Patience.Limit) ? ran.Task.Result : "lost")}");
        if (_steps.Count == 0) _ended.TrySetResult();
    }
}
