using System.Runtime.CompilerServices;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue;

// Watches.
public static partial class KeyValueClientExtensions
{
    /// <summary>
    /// Returns the changes of a range one by one, as they happen. It is a watch as in <see cref="IKeyValueClient.WatchAsync"/>, which
    /// returns the changes of one revision together.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="keys">The range, or a single key.</param>
    /// <param name="from">The first revision whose changes are returned; 0 for the next one.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <inheritdoc cref="KeyValueClient.WatchAsync" path="/exception"/>
    public static IAsyncEnumerable<KeyValueChange> WatchAsync(
        this IKeyValueClient store, KeyRange keys, long from = 0, CancellationToken cancellationToken = default) =>
        OneByOneAsync(store.WatchAsync(new WatchQuery(keys) { From = from }, cancellationToken), cancellationToken);

    /// <summary>
    /// Returns the current state of a range, however many keys it has, and then its changes, one revision at a
    /// time and without a gap. A reader that has missed a change gets the whole state again.
    /// </summary>
    /// <param name="store">The store.</param>
    /// <param name="keys">The range, or a single key. Its state has to fit into this process's memory.</param>
    /// <param name="cancellationToken">Ends the watch.</param>
    /// <exception cref="ArgumentException">A key is beyond the limits.</exception>
    /// <exception cref="Client.QueryFailedException">
    /// No server answered in time while the state was read, or the client was stopped.
    /// </exception>
    /// <exception cref="KeyValueRefusedException">Five lists in a row have lost their revision.</exception>
    public static IAsyncEnumerable<RangeUpdate> ListAndWatchAsync(
        this IKeyValueClient store, KeyRange keys, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentNullException.ThrowIfNull(keys);
        Check.Range(new RangeQuery(keys));
        return ListAndWatch.ReadAsync(store, keys, cancellationToken);
    }

    private static async IAsyncEnumerable<KeyValueChange> OneByOneAsync(
        IAsyncEnumerable<RevisionChanges> revisions, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var revision in revisions.WithCancellation(cancellationToken).ConfigureAwait(false))
            foreach (var change in revision.Changes) yield return change;
    }
}
