using RaftAkka.Client;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.KeyValue.Recipes;

/// <summary>What a <see cref="Contender"/> does when the cluster did not answer.</summary>
internal enum AfterOutage
{
    /// <summary>It fails, because its caller does not want to wait.</summary>
    Fail,

    /// <summary>It continues in its place, and fails if that has expired.</summary>
    KeepPlace,

    /// <summary>It continues in its place, or at the end of the line if that has expired.</summary>
    KeepOrRejoin,

    /// <summary>It starts again with another lease, which undoes its earlier steps.</summary>
    StartAgain,
}

/// <summary>
/// One call that waits for a hold, with a lease of its own. It revokes the lease unless the call has a
/// result. That also undoes a put with an unknown outcome: the store deletes its key, or refuses it.
/// </summary>
/// <param name="store">The store.</param>
/// <param name="prefix">The keys of the recipe, for errors.</param>
/// <param name="afterOutage">Applies once the cluster has answered, so wrong settings fail the call.</param>
internal sealed class Contender(RecipeStore store, string prefix, AfterOutage afterOutage)
{
    private KeptLease? _lease;

    /// <summary>The lease of the current attempt.</summary>
    public KeptLease Lease => _lease!;

    /// <summary>The caller, or the loss of the lease, cancels it during an attempt.</summary>
    public CancellationToken Stop { get; private set; }

    /// <summary>Repeats an attempt until no outage interrupts it. Call it once.</summary>
    public async Task<T> RunAsync<T>(Func<Contender, Task<T>> attempt, CancellationToken cancellationToken)
        where T : class?
    {
        ObjectDisposedException.ThrowIf(store.Disposed.IsCancellationRequested, store.Keeper);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, store.Disposed);
        T? result = null;
        try
        {
            return result = await RepeatAsync(attempt, end.Token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is OperationCanceledException or ObjectDisposedException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw new HoldLostException(prefix, _lease?.LastFailure);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.LeaseNotFound)
        {
            throw new HoldLostException(prefix, refused);
        }
        finally
        {
            if (result is null && _lease is not null) await _lease.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Creates a key that lives as long as the lease. A repetition keeps its token.</summary>
    public async Task<Hold> EnterAsync(string below, string value)
    {
        var key = $"{below}{Lease.Id}";
        var put = () => store.Client.PutAsync(key, value, Lease.Id, cancellationToken: Stop);
        return new Hold(Lease, key, (await CallAsync(put).ConfigureAwait(false)).CreateRevision);
    }

    /// <summary>Reads a range at a revision in which the caller's own key still exists.</summary>
    /// <exception cref="HoldLostException">The key is gone.</exception>
    public async Task<RangeResult> ReadAsync(Hold hold, RangeQuery query)
    {
        var read = () => store.RunAsync(hold, [Operation.Range(query)], Stop);
        return (RangeResult)(await CallAsync(read).ConfigureAwait(false)).Results[0];
    }

    private async Task<T> RepeatAsync<T>(Func<Contender, Task<T>> attempt, CancellationToken end)
    {
        while (true)
        {
            try
            {
                _lease = await CallAsync(() => NextLeaseAsync(end)).ConfigureAwait(false);
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(end, _lease.Lost);
                Stop = stop.Token;
                var result = await attempt(this).ConfigureAwait(false);
                return _lease.IsHeld ? result : throw new HoldLostException(prefix, _lease.LastFailure);
            }
            catch (Exception failure) when (afterOutage != AfterOutage.Fail && IsOfOutage(failure))
            {
                await store.PauseAsync(end).ConfigureAwait(false);
            }
        }
    }

    // A key or a lease that goes while the lease is held was ended on purpose.
    private bool IsOfOutage(Exception failure) => failure switch
    {
        RaftClientException { Kind: FailureKind.Permanent } => false,
        RaftClientException call => _lease is not null || call.Kind == FailureKind.ClientBusy,
        KeyValueRefusedException { Reason: KeyValueRefusal.LeaseNotFound } => _lease?.IsHeld != true,
        OperationCanceledException or HoldLostException => _lease?.HasLapsed ?? false,
        _ => false,
    };

    private async Task<KeptLease> NextLeaseAsync(CancellationToken end)
    {
        if (_lease is { } earlier)
        {
            if (afterOutage == AfterOutage.StartAgain) await earlier.DisposeAsync().ConfigureAwait(false);
            else if (earlier.IsHeld) return earlier;
            else if (await ResumeAsync(earlier, end).ConfigureAwait(false) is { } resumed) return resumed;
        }

        return await store.Keeper.GrantAsync(store.TimeToLive, cancellationToken: end).ConfigureAwait(false);
    }

    // Leases do not age without a leader. Nobody has seen this one as held, so it may become valid again.
    private async Task<KeptLease?> ResumeAsync(KeptLease lapsed, CancellationToken end)
    {
        try
        {
            return await store.Keeper.RenewAndKeepAsync(lapsed.Id, lapsed.TimeToLive, timeout: null, end)
                .ConfigureAwait(false);
        }
        catch (KeyValueRefusedException refused) when (refused.Reason == KeyValueRefusal.LeaseNotFound)
        {
            if (afterOutage != AfterOutage.KeepPlace) return null;

            _lease = null;
            throw new HoldLostException(prefix, refused);
        }
    }

    private Task<T> CallAsync<T>(Func<Task<T>> call) =>
        afterOutage == AfterOutage.Fail ? call() : Queueing.BeforeTimeout.RunAsync(call);
}
