using RaftAkka.Etcd.Configuration;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Memory;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>The memory plan of a store's server.</summary>
/// <param name="Lines">The plan as comments of HOCON.</param>
/// <param name="Warnings">Says if the parts do not fit into the heap.</param>
internal sealed record MemoryReport(string[] Lines, string[] Warnings)
{
    public static MemoryReport Of(long heap, RaftNodeSettings settings, EtcdOptions? etcd)
    {
        var (plan, group, store) = (new MemoryPlan(heap), new GroupMemory(settings), new StoreShares(heap));
        MemoryShare[] endpoint = etcd?.SharesOf(heap) is var (calls, renewals) ? [calls, renewals] : [];
        MemoryShare[] shares = [.. store.All, group.Polls, group.Cache, .. endpoint];
        plan.Claim(settings, shares);
        (string Name, long Bytes)[] rows =
        [
            .. shares.Select(share => (share.Name, share.Planned)),
            ("history, and leases beyond the limit", store.State.Peak - store.State.Planned),
            ("a running snapshot", store.State.Peak),
        ];
        var sum = rows.Sum(row => row.Bytes);
        var lines = rows.Select(row => $"# {row.Bytes >> 20,8} MiB  {row.Name}")
            .Prepend($"# The memory plan of a full store, for this process's heap of {heap >> 20} MiB:")
            .Append($"# {sum >> 20,8} MiB  in all; the rest is for the runtime, queues and garbage");
        var warning = $"The memory plan needs a heap of {(sum + plan.Reserve) >> 20} MiB, but the heap has "
            + $"{heap >> 20} MiB. Give the server more memory, or lower raft.cache-bytes-max and "
            + "raft.etcd.memory-max if you have set them.";
        return new([.. lines], sum + plan.Reserve <= heap ? [] : [warning]);
    }
}
