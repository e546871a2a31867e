using RaftAkka.Cluster.Aggregates.Requests;

namespace RaftAkka.Cluster.Aggregates.Deciding;

/// <summary>
/// Remembers the pending messages that wait for a retry after a run at this instance. It also counts their
/// failures until the journal has recorded them, which takes long only before feature level 7. Thread-safe.
/// </summary>
internal sealed class MessageAttempts
{
    /// <summary>
    /// A message that is canceled, or handled elsewhere, is never removed here. So only this many recent
    /// entries are sure to be kept, and older ones may be evicted.
    /// </summary>
    public const int RememberedMin = 250_000;

    private readonly Lock _gate = new();
    private Dictionary<MessageId, int> _young = [];
    private Dictionary<MessageId, int> _old = [];

    /// <param name="message">The message that waits.</param>
    /// <param name="failures">Is added to its unrecorded failures; negative once they are recorded.</param>
    /// <returns>The new number of unrecorded failures.</returns>
    public int Add(MessageId message, int failures)
    {
        lock (_gate)
        {
            if (!_young.Remove(message, out var before)) _old.Remove(message, out before);
            if (_young.Count == RememberedMin) (_old, _young) = (_young, []);
            return _young[message] = Math.Max(before + failures, 0);
        }
    }

    public void OnHandled(MessageId message)
    {
        lock (_gate)
            if (!_young.Remove(message)) _old.Remove(message);
    }

    public bool AwaitsRetry(MessageId message) => FindUnrecorded(message) is not null;

    /// <returns>The number of unrecorded failures; null if the message does not wait for a retry.</returns>
    public int? FindUnrecorded(MessageId message)
    {
        lock (_gate)
            return _young.TryGetValue(message, out var count) || _old.TryGetValue(message, out count)
                ? count
                : null;
    }
}
