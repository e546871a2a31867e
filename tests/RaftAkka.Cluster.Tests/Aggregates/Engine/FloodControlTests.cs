using RaftAkka.Cluster.Aggregates.Overload;
using RaftAkka.Dispatch;

namespace RaftAkka.Cluster.Tests.Aggregates.Engine;

/// <summary>A step lasts until its refusals are counted. Each change of threads posts some work.</summary>
public sealed class FloodControlTests
{
    private const int Flood = FloodControl.RefusalsMin;

    private static readonly int[] Calm = [.. Enumerable.Repeat(Flood - 1, FloodControl.CalmSteps)];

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
        await RunAsync([Flood, 3 * Flood, .. Calm]);

        Assert.Equal([.. Enumerable.Repeat("rest, ahead", 1 + Calm.Length), "wake, queued"], _changes);
    }

    [Fact]
    public async Task A_pause_between_refusals_wakes_no_threads()
    {
        int[] pause = new int[FloodControl.CalmSteps - 1];

        await RunAsync([Flood, .. pause, Flood, .. pause, Flood, .. Calm]);

        Assert.Equal([.. Enumerable.Repeat("rest, ahead", 3 * Calm.Length), "wake, queued"], _changes);
    }

    [Fact]
    public async Task A_long_flood_is_also_tried_with_all_threads()
    {
        await RunAsync([.. Enumerable.Repeat(Flood, FloodControl.Cycle + 1), .. Calm]);

        Assert.Equal(
            ["rest, ahead", "wake, ahead", "wake, ahead", "rest, ahead"],
            _changes.Slice(FloodControl.Cycle - 3, 4));
    }

    [Fact]
    public async Task All_threads_stay_awake_if_that_has_ended_the_refusals()
    {
        await RunAsync([.. Enumerable.Repeat(Flood, FloodControl.Cycle - 1), .. Calm]);

        Assert.Equal(
            [.. Enumerable.Repeat("wake, ahead", Calm.Length), "wake, queued"],
            _changes[(FloodControl.Cycle - 2)..]);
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
