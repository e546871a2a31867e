using Akka.Dispatch;

namespace RaftAkka.Cluster.Entities;

/// <summary>
/// The tasks of the present handler. Akka runs one task at a time, so those that begin within it become its
/// parts. Only the actor's thread uses this.
/// </summary>
internal sealed class HandlerTasks
{
    // The outermost task of the handler that the calling code descends from.
    private readonly AsyncLocal<object?> _origin = new();

    private List<Task>? _parts;
    private object? _running;

    public bool AreRunning => _parts is not null;

    /// <summary>Whether the calling code descends from the running handler. Any thread can ask.</summary>
    public bool IncludeCaller => _origin.Value is { } origin && origin == _running;

    /// <summary>
    /// Whether the calling code is a task that an earlier handler has not awaited. Akka still continues such
    /// a task on the actor's thread, between other messages.
    /// </summary>
    public bool HaveLeftCaller =>
        TaskScheduler.Current is ActorTaskScheduler && _origin.Value is not null && !IncludeCaller;

    /// <summary>Starts a part of the running task.</summary>
    public void Join(Func<Task> part) => _parts!.Add(StartAsync(part));

    /// <summary>Ends when the work and all its parts have ended, with the first of their failures.</summary>
    public async Task RunAsync(Func<Task> work)
    {
        var outer = _parts;
        var parts = _parts = [];
        _origin.Value = _running ??= parts;
        Join(work);
        for (var index = 0; index < parts.Count; index++)
            await parts[index].ConfigureAwait(
                ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);

        _parts = outer;
        if (outer is null) _running = null;
        await Task.WhenAll(parts).ConfigureAwait(true);
    }

    // An exception before the first await belongs to the task, too. A call through "?." returns no task.
    private static async Task StartAsync(Func<Task?> part) =>
        await (part() ?? Task.CompletedTask).ConfigureAwait(true);
}
