using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

// Watches.
public sealed partial class KeyValueClient
{
    /// <summary>
    /// Returns the changes of a range as they happen: in order, each once, and all changes of one revision together. It has no end,
    /// and continues after changes of leader, lost connections and restarts. Meanwhile it waits.
    /// </summary>
    /// <remarks>
    /// A slow reader misses nothing, because the servers read the changes from the store's history. If the history no longer has
    /// what the reader needs next, the watch ends with a <see cref="KeyValueRefusedException"/>. Then read the current state, and
    /// begin another watch after its revision. A reader that keeps up also gets a delete that is larger than
    /// the history: servers keep it for 30 s, within a memory limit. From half of that limit, they leave out
    /// the deleted values, which ends watches that need them. A watch that resumes before the history also
    /// ends if its server started from a later snapshot, or has forgotten which keys near it were deleted.
    /// </remarks>
    /// <param name="query">The changes to return.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="ArgumentException">A key is beyond the limits, or the first revision is negative.</exception>
    /// <exception cref="KeyValueRefusedException">
    /// The history no longer has the next change; or the store has not reached it, for example because the cluster was restored from
    /// a backup.
    /// </exception>
    /// <exception cref="Client.QueryFailedException">The client was stopped.</exception>
    /// <exception cref="Client.NotPermittedException">The servers do not permit this client to read the range.</exception>
    /// <exception cref="Client.CallCanceledException">The token ended the watch.</exception>
    public IAsyncEnumerable<RevisionChanges> WatchAsync(WatchQuery query, CancellationToken cancellationToken = default)
    {
        // Here, because an iterator does not run before its first element is requested.
        ArgumentNullException.ThrowIfNull(query);
        if (!query.Keys.IsWithinLimits)
            throw new ArgumentException(
                $"The range has a key that is empty, or longer than {KeyValueLimits.KeyBytesMax} bytes. Nothing was sent.",
                nameof(query));
        if (query.From < 0)
            throw new ArgumentException(
                $"The watch begins with revision {query.From}. The minimum is 0, the next one. Nothing was sent.", nameof(query));

        return WatchStream.ReadAsync(_raft, query, _reads, query.ProgressRequests?.Next, cancellationToken);
    }
}
