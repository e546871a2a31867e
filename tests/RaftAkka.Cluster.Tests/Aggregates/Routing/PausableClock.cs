namespace RaftAkka.Cluster.Tests.Aggregates.Routing;

/// <summary>The timers and the work of one process, which a pause holds back in their order.</summary>
internal sealed class PausableClock(TimeProvider clock) : TimeProvider
{
    private readonly Queue<Action> _held = new();

    public bool IsPaused { get; private set; }

    public override long TimestampFrequency => clock.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => clock.GetUtcNow();

    public override long GetTimestamp() => clock.GetTimestamp();

    public override ITimer CreateTimer(
        TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        clock.CreateTimer(_ => Run(() => callback(state)), null, dueTime, period);

    public void Run(Action action)
    {
        if (IsPaused) _held.Enqueue(action);
        else action();
    }

    public void Pause() => IsPaused = true;

    public void Resume()
    {
        IsPaused = false;
        while (_held.TryDequeue(out var action)) action();
    }
}
