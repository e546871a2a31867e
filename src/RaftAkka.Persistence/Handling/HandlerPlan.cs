using System.Globalization;
using Akka.Event;

namespace RaftAkka.Persistence.Handling;

/// <summary>Everything that one process needs to run the handlers of a projection or a view.</summary>
/// <param name="Noun">"projection" or "view", for messages.</param>
/// <param name="Name">Its name.</param>
/// <param name="Limits">Its back-off, handler timeout and maximum lag.</param>
/// <param name="Types">The events that its handler gets, with the journal's serializers and adapters.</param>
/// <param name="Log">The application's log.</param>
internal abstract record HandlerPlan(
    string Noun, string Name, HandlerLimits Limits, EventTypeFilter Types, ILoggingAdapter Log)
{
    public RunningHandlers Handlers { get; } = new();

    /// <summary>The number of attempts after which an event is skipped; null if it never is.</summary>
    public virtual int? AttemptsMax => null;

    /// <summary>The culture for serializers and adapters, if the handler runs in another one.</summary>
    public CultureInfo? DecodingCulture { get; init; }

    // The simulator replaces these two.
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    public Func<TimeSpan, CancellationToken, Task> DelayAsync { get; init; } = Task.Delay;

    /// <summary>A sentence that says how to get past an event.</summary>
    public abstract string CureFor(PendingEvent stuck);

    /// <summary>
    /// The worker's name for the start of a message, such as "Worker 2 of the projection orders".
    /// </summary>
    public abstract string Subject(int worker);

    /// <summary>Await the result to continue in a separate work item.</summary>
    public ThreadSwitch LeaveThread() => new(this);

    /// <summary>Runs the action in a separate work item, never inline.</summary>
    public virtual void Queue(Action work) =>
        DelayAsync(TimeSpan.Zero, default).ConfigureAwait(false).GetAwaiter().OnCompleted(work);

    /// <summary>Waits for a task that never fails, with a timeout measured by <see cref="Clock"/>.</summary>
    public async Task<bool> EndsWithinAsync(Task task, TimeSpan time, CancellationToken stop)
    {
        await task.WaitAsync(time, Clock, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        stop.ThrowIfCancellationRequested();
        return task.IsCompleted;
    }
}
