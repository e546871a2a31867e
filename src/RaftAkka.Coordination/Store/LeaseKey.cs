using Akka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Coordination.Store;

/// <summary>
/// The key of a lease, as one owner sees it. Each attempt creates the key with a new lease of the store. Revoking that lease undoes the
/// attempt whatever its outcome was, and a late revocation cannot hit a later attempt. Calls must not overlap.
/// </summary>
internal sealed class LeaseKey(LeaseSettings settings, LeaseStore store, LeaseUser user)
{
    // Akka starts a shard or a singleton on its next node without waiting for the previous one's release.
    // After a refusal it asks again only after lease-retry-interval, and requests would wait that long.
    private static readonly int[] HandOverDelaysMs = [10, 20, 40, 80, 160];

    private readonly string _key = store.KeyOf(settings.LeaseName);

    // The lease of the store with which this owner may have the key.
    private LeaseId _unrevoked;

    /// <summary>Creates the key; null if another owner has it.</summary>
    public async Task<Acquisition?> TryCreateAsync(OperationDeadline deadline)
    {
        await DeleteAsync(deadline).ConfigureAwait(false);

        // Owners that wait ask every few seconds, for each shard. This read saves them three writes.
        var holder = await FindHolderAsync(deadline).ConfigureAwait(false);
        if (user == LeaseUser.Singleton) store.OnSingletonAttempt?.Invoke(settings.LeaseName, holder);
        if (holder is not null) return null;

        var kept = await store.Keeper.GrantAsync(settings.TimeoutSettings.HeartbeatTimeout, deadline.Remaining).ConfigureAwait(false);
        Acquisition? acquisition = null;
        try
        {
            return acquisition = await TryPutAsync(kept, deadline).ConfigureAwait(false);
        }
        finally
        {
            // The caller does not wait for the revocation. If it fails, the next call repeats it, or the lease expires.
            if (acquisition is null) _ = kept.DisposeAsync().AsTask();
        }
    }

    /// <summary>Deletes the key if this owner has it.</summary>
    public async Task DeleteAsync(OperationDeadline deadline)
    {
        if (_unrevoked.IsNone) return;

        await store.Client.RevokeLeaseAsync(_unrevoked, deadline.Remaining).ConfigureAwait(false);
        _unrevoked = LeaseId.None;
    }

    private async Task<string?> FindHolderAsync(OperationDeadline deadline)
    {
        var delays = user is LeaseUser.Shard or LeaseUser.Singleton ? HandOverDelaysMs : [];
        for (var attempt = 0; ; attempt++)
        {
            var entry = await store.Client.GetAsync(_key, deadline.Remaining).ConfigureAwait(false);
            var holder = entry?.ValueText;
            if (holder is null || attempt == delays.Length) return holder;

            var delay = TimeSpan.FromMilliseconds(delays[attempt]);
            if (deadline.Remaining < settings.TimeoutSettings.OperationTimeout / 2 + delay) return holder;

            await Task.Delay(delay, store.Time).ConfigureAwait(false);
        }
    }

    private async Task<Acquisition?> TryPutAsync(KeptLease kept, OperationDeadline deadline)
    {
        _unrevoked = kept.Id;
        var mark = user == LeaseUser.Resolver ? [] : store.Succession.Mark(kept.Id);
        var put = new Transaction { If = [Condition.Absent(_key)], Then = [Operation.Put(_key, settings.OwnerName, kept.Id), .. mark] };
        var result = await store.Client.TransactAsync(put, deadline.Remaining).ConfigureAwait(false);
        if (!result.Succeeded)
        {
            _unrevoked = LeaseId.None;
            return null;
        }

        // Akka's singleton manager ignores a loss that overtakes the result, so a lease that is about to end does not count.
        return kept.Remaining > kept.TimeToLive / 4
            ? new Acquisition(kept, result.Revision)
            : throw new TimeoutException("The answer arrived when most of heartbeat-timeout had passed.");
    }
}
