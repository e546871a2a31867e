namespace RaftAkka.KeyValue.Data;

/// <summary>
/// Asks running watches how far they have come. Give one instance to any number of watches, as <see
/// cref="WatchQuery.ProgressRequests"/>. Thread-safe.
/// </summary>
public sealed class ProgressRequests
{
    private TaskCompletionSource _next = new();

    /// <summary>Completes with the next request.</summary>
    internal Task Next => Volatile.Read(ref _next).Task;

    /// <summary>
    /// Lets each watch return all its changes that were acknowledged before this call, and then a revision
    /// without changes, which is at least the store's revision at this call. That needs a leader, also for a
    /// watch with stale reads. Several requests may share one report.
    /// </summary>
    public void Request() => Interlocked.Exchange(ref _next, new TaskCompletionSource()).SetResult();
}
