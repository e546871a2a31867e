using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>The steps that all recipes share.</summary>
internal sealed class RecipeStore(IKeyValueClient store, TimeSpan timeToLive, TimeProvider? time) : IAsyncDisposable
{
    private readonly LeaseKeeper _keeper = new(store, time);

    public IKeyValueClient Client { get; } = store.WithReads(ReadConsistency.Linearizable);

    /// <summary>
    /// Runs an attempt with a lease of its own, and revokes the lease unless the attempt has a result. That also undoes a put with an
    /// unknown outcome: the store deletes its key, or refuses it when it arrives.
    /// </summary>
    /// <param name="prefix">The keys of the recipe, for errors.</param>
    /// <param name="attempt">Gets the lease, and a token that the caller or the loss of the lease cancels.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public async Task<T> WithLeaseAsync<T>(
        string prefix, Func<KeptLease, CancellationToken, Task<T>> attempt, CancellationToken cancellationToken)
        where T : class?
    {
        KeptLease? lease = null;
        var isInUse = false;
        try
        {
            lease = await _keeper.GrantAsync(timeToLive, cancellationToken: cancellationToken).ConfigureAwait(false);
            using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, lease.Lost);
            var result = await attempt(lease, stop.Token).ConfigureAwait(false);
            if (!lease.IsHeld) throw new HoldLostException(prefix, lease.LastFailure);

            isInUse = result is not null;
            return result;
        }
        catch (OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new HoldLostException(prefix, lease?.LastFailure);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.LeaseNotFound)
        {
            throw new HoldLostException(prefix, refused);
        }
        finally
        {
            if (!isInUse && lease is not null) await lease.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Creates a key below a prefix that lives as long as the lease.</summary>
    public async Task<Hold> EnterAsync(string prefix, string value, KeptLease lease, CancellationToken stop)
    {
        var key = $"{prefix}{lease.Id}";
        var created = await Client.PutAsync(key, value, lease.Id, cancellationToken: stop).ConfigureAwait(false);
        return new Hold(lease, key, created.CreateRevision);
    }

    /// <summary>Reads a range at a revision in which the caller's own key still exists.</summary>
    /// <exception cref="HoldLostException">The key is gone.</exception>
    public async Task<RangeResult> ReadAsync(Hold hold, RangeQuery query, CancellationToken stop) =>
        (RangeResult)(await RunAsync(hold, [Operation.Range(query)], stop).ConfigureAwait(false)).Results[0];

    /// <summary>Runs operations if the caller's own key still exists.</summary>
    /// <exception cref="HoldLostException">The key is gone.</exception>
    public async Task<TransactionResult> RunAsync(Hold hold, IReadOnlyList<Operation> operations, CancellationToken stop)
    {
        var result = await Client.TransactAsync(new Transaction { If = [hold.Guard], Then = operations }, cancellationToken: stop)
            .ConfigureAwait(false);
        return result.Succeeded ? result : throw new HoldLostException(hold.Key, cause: null);
    }

    /// <summary>Waits until keys may have changed after a revision. The caller then reads them again.</summary>
    public async Task WaitForChangeAsync(KeyRange keys, long after, ChangeKind? only, CancellationToken stop)
    {
        var changes = Client.WatchAsync(new WatchQuery(keys) { From = after + 1, Only = only }, stop).GetAsyncEnumerator(stop);
        try
        {
            await changes.MoveNextAsync().ConfigureAwait(false);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.Compacted)
        {
            // The change may be among the compacted ones.
        }
        finally
        {
            await changes.DisposeAsync().ConfigureAwait(false);
        }
    }

    public ValueTask DisposeAsync() => _keeper.DisposeAsync();
}
