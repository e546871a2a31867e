using RaftAkka.KeyValue;
using RaftAkka.KeyValue.Data;
using RaftAkka.Tool.Cli;
using RaftAkka.Tool.Output;

namespace RaftAkka.Tool.Cluster;

/// <summary>The commands of the verb <c>lease</c>. Each calls the store, and writes the result or throws.</summary>
internal sealed class LeaseCommands(IKeyValueClient store, Results results, TimeSpan? timeout, CancellationToken stop)
{
    public async Task GrantAsync(TimeSpan timeToLive)
    {
        if (timeToLive < KeyValueLimits.TimeToLiveMin)
            throw ToolException.Usage($"invalid time to live: expected at least {KeyValueLimits.TimeToLiveMin.TotalMilliseconds}ms.");

        results.Granted(await store.GrantLeaseAsync(timeToLive, LeaseId.None, timeout, stop));
    }

    public async Task RenewAsync(LeaseId lease)
    {
        if (await store.RenewLeasesAsync([lease], timeout, stop) is not []) throw NotFound(lease);
        results.Renewed(lease);
    }

    /// <summary>Renews a lease until the user ends the command, and then leaves the lease to expire.</summary>
    public async Task KeepAsync(LeaseId lease)
    {
        await using var keeper = new LeaseKeeper(store);
        var kept = await keeper.KeepAsync(lease, timeout, stop);
        try
        {
            results.Renewed(lease);
            using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, kept.Lost);
            await Task.Delay(Timeout.Infinite, end.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        finally
        {
            kept.Abandon();
        }

        if (!stop.IsCancellationRequested)
            throw ToolException.Failed(
                $"Lease {lease} is lost: it was revoked, or no renewal was confirmed in time. The store deletes its keys. "
                + $"Grant a new lease. {kept.LastFailure?.Message}".TrimEnd());
    }

    public async Task RevokeAsync(LeaseId lease)
    {
        var revoked = await store.RevokeLeaseAsync(lease, timeout, stop);
        results.Revoked(lease, revoked.Deleted ? revoked.Revision : throw NotFound(lease));
    }

    public async Task ShowAsync(LeaseId lease)
    {
        var keys = new List<ReadOnlyMemory<byte>>();
        LeaseDetails page;
        do
        {
            page = await store.GetLeaseAsync(lease, keys.LastOrDefault(), timeout, stop) ?? throw NotFound(lease);
            keys.AddRange(page.Keys);
        }
        while (page.HasMore);

        results.Lease(page.Lease, keys);
    }

    public async Task ListAsync() => results.Leases(await store.ListLeasesAsync(timeout, stop).ToListAsync(stop));

    private static ToolException NotFound(LeaseId lease) => ToolException.Failed(
        $"Lease {lease} does not exist. It may have expired or been revoked. Nothing was changed. 'raftakka lease list' shows all leases.");
}
