using System.Runtime.CompilerServices;

namespace RaftAkka.Cluster.Aggregates.Requests;

/// <summary>The threads, clocks and random numbers of aggregates. The simulator has its own.</summary>
/// <param name="clock">The time and the timers.</param>
/// <param name="post">Runs an action later, and not within the caller.</param>
/// <param name="random">Makes the ids of calls, and generated keys.</param>
internal sealed class WorkScheduler(TimeProvider clock, Action<Action> post, Random random)
{
    public TimeProvider Clock => clock;

    public Random Random => random;

    /// <summary>The monotonic time.</summary>
    public TimeSpan Now => clock.GetElapsedTime(0);

    public void Post(Action action) => post(action);

    /// <summary>
    /// Await it before the application's code. That may block its thread, which must not be one that an actor
    /// or the journal's client still needs.
    /// </summary>
    public OwnWorkItem Switch() => new(post);

    public readonly struct OwnWorkItem(Action<Action> post) : ICriticalNotifyCompletion
    {
        public bool IsCompleted => false;

        public OwnWorkItem GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => post(continuation);

        public void UnsafeOnCompleted(Action continuation) => post(continuation);
    }
}
