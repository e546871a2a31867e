using RaftAkka.KeyValue.Data;
using RaftAkka.Protocol;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>The steps that all recipes share.</summary>
internal sealed class RecipeStore(IKeyValueClient store, TimeSpan timeToLive, TimeProvider? time) : IAsyncDisposable
{
    // Not disposed: it has no timer, and callers use its token after the end.
    private readonly CancellationTokenSource _disposed = new();

    public IKeyValueClient Client { get; } = store.WithReads(ReadConsistency.Linearizable);

    public LeaseKeeper Keeper { get; } = new(store, time);

    public TimeSpan TimeToLive => timeToLive;

    public LocalTurns Turns { get; } = new();

    public CancellationToken Disposed => _disposed.Token;

    /// <summary>Waits before another attempt.</summary>
    public async Task PauseAsync(CancellationToken stop)
    {
        var over = new TaskCompletionSource();
        using var timer = (time ?? TimeProvider.System).CreateTimer(
            _ => over.TrySetResult(), null, LeaseTimes.RetryDelay(timeToLive), Timeout.InfiniteTimeSpan);
        await over.WaitInlineAsync(stop).ConfigureAwait(false);
    }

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

    public ValueTask DisposeAsync()
    {
        // First, so that this call waits for the revocations of the waiters, too.
        var revoked = Keeper.DisposeAsync();
        _disposed.Cancel();
        return revoked;
    }
}
