using Akka.Coordination;
using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;

namespace RaftAkka.Coordination.Store;

/// <summary>
/// The key of a lease, as one owner sees it. Each attempt creates the key with a new lease of the store. Revoking that lease undoes the
/// attempt whatever its outcome was, and a late revocation cannot hit a later attempt. Calls must not overlap.
/// </summary>
internal sealed class LeaseKey(LeaseSettings settings, LeaseStore store)
{
    private readonly string _key = store.KeyOf(settings.LeaseName);

    // The lease of the store with which this owner may have the key.
    private LeaseId _unrevoked;

    /// <summary>Creates the key; null if another owner has it.</summary>
    public async Task<Acquisition?> TryCreateAsync(OperationDeadline deadline)
    {
        await DeleteAsync(deadline).ConfigureAwait(false);

        // Owners that wait ask every few seconds, for each shard. This read saves them three writes.
        if (await store.Client.GetAsync(_key, deadline.Remaining).ConfigureAwait(false) is not null) return null;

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

    private async Task<Acquisition?> TryPutAsync(KeptLease kept, OperationDeadline deadline)
    {
        _unrevoked = kept.Id;
        var put = new Transaction { If = [Condition.Absent(_key)], Then = [Operation.Put(_key, settings.OwnerName, kept.Id)] };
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
