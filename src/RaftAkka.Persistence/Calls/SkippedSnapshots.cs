using System.Collections.Concurrent;

namespace RaftAkka.Persistence.Calls;

/// <summary>
/// The ids whose snapshot did not load under <c>snapshot-is-optional</c>. Akka then replays all their events,
/// even after a mere outage, and would not notice that the first ones are deleted.
/// </summary>
internal sealed class SkippedSnapshots
{
    private readonly ConcurrentDictionary<string, Exception> _causes = new(StringComparer.Ordinal);

    public void Add(string id, Exception cause) => _causes[id] = cause;

    public void Remove(string id) => _causes.TryRemove(id, out _);

    /// <summary>Call before a recovery replays the events after a sequence number.</summary>
    /// <exception cref="InvalidOperationException">The events cannot replace a skipped snapshot.</exception>
    public void CheckReplay(string id, long after, long deletedTo)
    {
        if (_causes.TryRemove(id, out var cause) && deletedTo > after)
            throw new InvalidOperationException(
                $"The snapshot of \"{id}\" did not load: {cause.Message.TrimEnd('.')}. Its events are "
                + $"deleted up to {deletedTo}, so the recovery fails in spite of snapshot-is-optional. Start "
                + "the actor again once the snapshot loads, or delete the snapshot to give up that state.",
                cause);
    }
}
