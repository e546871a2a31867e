using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;
using RaftAkka.KeyValue.Wire;

namespace RaftAkka.KeyValue;

/// <summary>
/// One read of the changes after a watch's cursor. A cursor before the history is no reason to refuse it, as
/// long as the server can show that none of the dropped changes concerns the watch: no key in its range is
/// newer than the cursor, and the store has forgotten no delete there.
/// </summary>
internal sealed class WatchRead
{
    private readonly KeyValueState _state;
    private readonly WatchRequest _watch;
    private readonly long _keptAfter;
    private readonly bool _mayHaveLostKeys;
    private readonly bool _mayReadTail;
    private readonly int _readMax;

    /// <param name="state">The store.</param>
    /// <param name="watch">The request.</param>
    /// <param name="onView">Whether commands may run before the answer is computed.</param>
    public WatchRead(KeyValueState state, in WatchRequest watch, bool onView = false)
    {
        var after = watch.Cursor.After;
        (_state, _watch, _keptAfter) =
            (onView ? state.CaptureView(after) : state, watch, state.Tail.KeptAfter);
        _mayHaveLostKeys = after < _keptAfter && state.Tail.MayHaveDropped(watch.Query.Keys, after);
        _mayReadTail = watch.IsRunning || state.Tail.IsOpenAfter(after);
        _readMax = onView ? int.MaxValue : ChangeReader.ReadMax;
    }

    /// <summary>The claim of the view; null without one.</summary>
    public EntryClaim? Claim => _state.Claim;

    /// <summary>The answer to a request that reads no changes; null for all others.</summary>
    public static byte[]? AnswerWithoutReading(KeyValueState state, in WatchRequest watch) =>
        !watch.Query.Keys.Fits(EtcdLimits.KeyBytesMax) ? Reply.Refused(ReplyStatus.KeyOutOfLimits)
        : watch.IsCurrent && watch.Cursor.After > state.Revision ? Reply.Refused(ReplyStatus.FutureRevision)
        : watch.Cursor.After < 0 ? Reply.Watch(new WatchCursor(state.Revision), count: 0, items: [])

        // As in etcd, whether or not the compacted changes concern the watch.
        : !watch.IsRunning && watch.Cursor.After < state.Etcd?.CompactedAt - 1
            ? Reply.Compacted(state.CompactedRevision)
        : null;

    /// <summary>Whether the read passes a large revision, or has to check many keys.</summary>
    public static bool IsLong(KeyValueState state, in WatchRequest watch) =>
        state.Tail.HasLargeAfter(watch.Cursor.After)
        || (watch.Cursor.After < state.Tail.KeptAfter && !RangeReads.IsSmall(state, watch.Query.Keys));

    /// <param name="isIdle">Whether the watch has no change up to the current revision.</param>
    public byte[] Answer(out bool isIdle)
    {
        isIdle = false;
        var (query, cursor) = (_watch.Query, _watch.Cursor);
        if (cursor.After < _keptAfter)
        {
            if (cursor.Skipped > 0 || MayHaveMissed()) return Reply.Compacted(_state.CompactedRevision);
            cursor = new WatchCursor(_keptAfter);
        }

        var found = ChangeReader.Read(_state, query, cursor, _readMax);
        if (cursor.After < _state.CompactedRevision && !found.Changes.All(IsReadable))
            return Reply.Compacted(_state.CompactedRevision);

        isIdle = found.Changes.Count == 0 && found.Through >= _state.Revision;
        return new WatchReply(_state, query, cursor).Write(found);
    }

    private bool IsReadable(FoundChange found)
    {
        var change = _state.History[found.Position];
        if (change.Revision <= _state.CompactedRevision && !_mayReadTail) return false;

        return change.Deletes
            ? !(_watch.Query.WithPrevious && change.LacksValue)
            : found.Next == 0 || !_state.History[found.Next].LacksValue;
    }

    // A dropped put shows in the revision of its key, unless the key was deleted afterwards.
    private bool MayHaveMissed()
    {
        var (keys, after, history) = (_watch.Query.Keys, _watch.Cursor.After, _state.History);
        if (_mayHaveLostKeys) return true;

        // The last dropped revision may be dropped only in part.
        foreach (var position in history.PositionsAfter(after))
        {
            var change = history[position];
            if (change.Revision > _keptAfter) break;
            if (change.Deletes && keys.Contains(change.Key)) return true;
        }

        return _watch.Query.Only != ChangeKind.Delete
            && _state.In(keys, _keptAfter, backwards: false).Any(entry => entry.Version.ModRevision > after);
    }
}
