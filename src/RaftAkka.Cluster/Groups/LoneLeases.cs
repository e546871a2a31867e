using Akka.Event;
using RaftAkka.Client;
using RaftAkka.Coordination.Store;
using RaftAkka.KeyValue;

namespace RaftAkka.Cluster.Groups;

/// <summary>
/// The leases of a node without a list of servers. No other node can take over from it, so they are long
/// enough to outlast a breakpoint. But if that node is killed and then gets a list, its leases would keep the
/// new cluster from forming for hours. So it marks them, and each listed server revokes what has that mark.
/// </summary>
internal static class LoneLeases
{
    /// <summary>The lone node's name in the marks of <see cref="Succession"/>.</summary>
    public const string Place = "lone-node";

    public static readonly TimeSpan TimeToLive = TimeSpan.FromHours(3);

    // Releases before 0.5.0 wrote no mark. Their lone nodes used this time to live instead.
    private static readonly TimeSpan TimeToLiveWithoutMark = new(hours: 3, minutes: 0, seconds: 1);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>
    /// For a listed server. The holder of those leases is dead, or uses the original of a copied directory.
    /// </summary>
    public static async Task RevokeAsync(LeaseStore store)
    {
        while (!store.IsDisposed)
        {
            try
            {
                await new Succession(store.Client, store.Prefix, Place).EndPredecessorsAsync()
                    .ConfigureAwait(false);
                await RevokeUnmarkedAsync(store).ConfigureAwait(false);
                return;
            }
            catch (NotPermittedException)
            {
                return;
            }
            catch (Exception e)
            {
                store.Log.Debug("The store has not listed its leases yet: {0}", e.Message);
            }

            await Task.Delay(RetryDelay).ConfigureAwait(false);
        }
    }

    // An application may choose that time to live, too. Only a membership with it proves a lone node, so that
    // lease goes last, in case that this has to be repeated.
    private static async Task RevokeUnmarkedAsync(LeaseStore store)
    {
        var suspects = await store.Client.ListLeasesAsync()
            .Where(lease => lease.TimeToLive == TimeToLiveWithoutMark)
            .Select(lease => lease.Id).ToListAsync().ConfigureAwait(false);
        if (suspects.Count == 0) return;

        var memberships = await store.Client.ListAsync($"{store.Prefix}#cluster/")
            .Select(entry => entry.Lease).ToHashSetAsync().ConfigureAwait(false);
        if (!memberships.Overlaps(suspects)) return;

        foreach (var lease in suspects.OrderBy(memberships.Contains))
            await store.Client.RevokeLeaseAsync(lease).ConfigureAwait(false);
    }
}
