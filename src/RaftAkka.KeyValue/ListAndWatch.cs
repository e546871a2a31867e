using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.KeyValue;

/// <summary>Reads a range's state and then its changes, and begins anew if it has missed a change.</summary>
internal static class ListAndWatch
{
    // A list that fails so often in a row exceeds a limit, and would only keep the servers busy.
    private const int AttemptsMax = 5;

    public static async IAsyncEnumerable<RangeUpdate> ReadAsync(
        IKeyValueClient store, KeyRange keys, [EnumeratorCancellation] CancellationToken stop)
    {
        for (var attempts = 1; ; attempts++)
        {
            var updates = ReadOnceAsync(store, keys, stop).GetAsyncEnumerator(stop);
            await using var disposal = updates.ConfigureAwait(false);
            while (await TryMoveAsync(updates, mayRetry: attempts < AttemptsMax).ConfigureAwait(false))
            {
                attempts = 0;
                yield return updates.Current;
            }
        }
    }

    private static async ValueTask<bool> TryMoveAsync(IAsyncEnumerator<RangeUpdate> updates, bool mayRetry)
    {
        try
        {
            return await updates.MoveNextAsync().ConfigureAwait(false);
        }
        catch (KeyValueRefusedException refused)
            when (mayRetry && refused.Reason is KeyValueRefusal.Compacted or KeyValueRefusal.FutureRevision)
        {
            return false;
        }
    }

    // The watch runs beside the list: after a long list, the history would no longer have its first changes.
    private static async IAsyncEnumerable<RangeUpdate> ReadOnceAsync(
        IKeyValueClient store, KeyRange keys, [EnumeratorCancellation] CancellationToken stop)
    {
        var first = await store.RangeAsync(new RangeQuery(keys), null, stop).ConfigureAwait(false);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var watch = store.WatchAsync(new WatchQuery(keys) { From = first.Revision + 1 }, end.Token)
            .GetAsyncEnumerator(end.Token);
        var next = watch.MoveNextAsync().AsTask();
        var state = new GrowingState(first.Revision);
        var list = state.ListAsync(store, keys, first, end.Token);
        try
        {
            while (await Task.WhenAny(list, next).ConfigureAwait(false) == next
                && await next.ConfigureAwait(false))
            {
                state.Add(watch.Current);
                next = watch.MoveNextAsync().AsTask();
            }

            await list.ConfigureAwait(false);
            yield return state.Take();

            for (; await next.ConfigureAwait(false); next = watch.MoveNextAsync().AsTask())
                yield return new RangeUpdate(watch.Current.Revision, watch.Current.Changes, false);
        }
        finally
        {
            // An enumerator cannot be disposed while it moves.
            await EndAsync(end, Task.WhenAll(list, next));
            await watch.DisposeAsync().ConfigureAwait(false);
        }
    }

    // Not CancelAsync, whose callbacks run on the thread pool, which the simulator does not control.
    private static ConfiguredTaskAwaitable EndAsync(CancellationTokenSource end, Task work)
    {
        end.Cancel();
        return work.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>A list, and the last change of each key since its revision.</summary>
    private sealed class GrowingState(long revision)
    {
        private readonly SortedDictionary<byte[], KeyValueChange> _changed = new(ByteOrder.Instance);
        private List<KeyValueEntry> _listed = [];
        private long _revision = revision;

        public async Task ListAsync(
            IKeyValueClient store, KeyRange keys, RangeResult first, CancellationToken stop)
        {
            _listed.AddRange(first.Entries);
            if (!first.HasMore) return;

            var later = keys.Beyond(_listed[^1].Key, descending: false);
            var rest = new RangeQuery(later) { Revision = first.Revision };
            await foreach (var entry in store.ListAsync(rest, cancellationToken: stop).ConfigureAwait(false))
                _listed.Add(entry);
        }

        public void Add(RevisionChanges changes)
        {
            _revision = changes.Revision;
            foreach (var change in changes.Changes) _changed[change.Entry.Key.ToArray()] = change;
        }

        /// <summary>Merges both, and forgets them.</summary>
        public RangeUpdate Take()
        {
            var (all, at) = (new List<KeyValueChange>(_listed.Count), 0);
            foreach (var (key, change) in _changed)
            {
                for (; at < _listed.Count && _listed[at].Key.Span.SequenceCompareTo(key) < 0; at++)
                    all.Add(new KeyValueChange(ChangeKind.Put, _listed[at]));
                if (at < _listed.Count && _listed[at].Key.Span.SequenceEqual(key)) at++;
                if (!change.IsDelete) all.Add(change);
            }

            all.AddRange(_listed.Skip(at).Select(entry => new KeyValueChange(ChangeKind.Put, entry)));
            _listed = [];
            _changed.Clear();
            return new RangeUpdate(_revision, all, IsWholeState: true);
        }
    }
}
