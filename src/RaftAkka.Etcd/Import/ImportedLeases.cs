using RaftAkka.Etcd.Proto;
using RaftAkka.KeyValue.Data;
using RaftAkka.KeyValue.Storage;

namespace RaftAkka.Etcd.Import;

/// <summary>
/// Reads etcd's bucket "lease". As after a restart of etcd, a lease gets its whole time to live again, unless
/// etcd has stored a checkpoint of its remaining time.
/// </summary>
internal static class ImportedLeases
{
    /// <returns>The leases by their ids.</returns>
    public static Dictionary<long, CapturedLease> Read(BoltTrees trees, Obstacles obstacles)
    {
        var leases = new Dictionary<long, CapturedLease>(RandomizedHash.Instance);
        var secondsMax = (long)KeyValueLimits.TimeToLiveMax.TotalSeconds;
        foreach (var row in trees.Rows("lease"))
        {
            if (leases.Count == KeyValueLimits.LeasesMax)
                throw new ImportRefusedException(
                    $"it has more than the {KeyValueLimits.LeasesMax} leases that a store can hold. Revoke "
                    + "some, and take a new snapshot.");

            var stored = trees.Parse(LeaseRow.Parser, row.Offset, row.Length);
            if (stored.Seconds > secondsMax)
                obstacles.Add(
                    $"The lease {stored.Id:x16} lives for {stored.Seconds} s, and the limit is {secondsMax} "
                    + "s. Put its keys with a shorter lease or none, and revoke it.");

            // etcd also raises a stored time that is too short.
            var seconds = Math.Clamp(stored.Seconds, 1, secondsMax);
            var lease = new StoredLease(new LeaseId(stored.Id), TimeSpan.FromSeconds(seconds), prefix: []);
            TimeSpan? remaining = stored.RemainingSeconds > 0
                ? TimeSpan.FromSeconds(Math.Min(stored.RemainingSeconds, seconds))
                : null;
            if (lease.Id.IsNone || !leases.TryAdd(stored.Id, new CapturedLease(lease, remaining)))
                throw BoltTrees.Invalid("lease", row.Offset);
        }

        return leases;
    }
}
