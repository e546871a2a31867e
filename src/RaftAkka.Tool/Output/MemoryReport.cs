using RaftAkka.Etcd.Configuration;
using RaftAkka.KeyValue.Storage;
using RaftAkka.Memory;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Tool.Output;

/// <summary>A server that a file starts.</summary>
/// <param name="Name">Its name in the report.</param>
/// <param name="Settings">Its settings.</param>
/// <param name="Machine">The heap that a journal needs; null for the store.</param>
/// <param name="Etcd">The store's endpoint; null if it has none.</param>
internal sealed record PlannedGroup(
    string Name, RaftNodeSettings Settings, MemoryShare? Machine = null, EtcdOptions? Etcd = null);

/// <summary>The memory plan of a process.</summary>
/// <param name="Lines">The plan as comments of HOCON.</param>
/// <param name="Warnings">Says if the parts do not fit into the heap.</param>
internal sealed record MemoryReport(string[] Lines, string[] Warnings)
{
    public static MemoryReport Of(long heap, params IReadOnlyList<PlannedGroup> groups)
    {
        if (groups.Count == 0) return new([], []);

        var plan = new MemoryPlan(heap);
        var claims = groups.Select(group => (Group: group, Shares: SharesOf(group, heap))).ToList();
        plan.Claim(groups, claims.SelectMany(claim => claim.Shares));

        List<string> lines =
            [$"# The memory plan at all limits, for this process's heap of {heap >> 20} MiB:"];
        var sum = 0L;
        foreach (var (group, shares) in claims)
        {
            if (groups.Count > 1) lines.Add($"# {group.Name}:");
            foreach (var (name, bytes) in shares.SelectMany(Rows))
            {
                lines.Add($"# {bytes >> 20,8} MiB  {name}");
                sum += bytes;
            }
        }

        lines.Add($"# {sum >> 20,8} MiB  in all; the rest is for the runtime, queues and garbage");
        if (groups.Any(group => group.Machine is not null))
            lines.Add("# Beside the heap, RocksDB takes up to 96 MiB for each journal, and 64 MiB for all.");
        var warning = $"The memory plan needs a heap of {(sum + plan.Reserve) >> 20} MiB, but the heap has "
            + $"{heap >> 20} MiB. Give the server more memory, or lower raft.cache-bytes-max and "
            + "raft.etcd.memory-max if you have set them.";
        return new([.. lines], sum + plan.Reserve <= heap ? [] : [warning]);
    }

    private static MemoryShare[] SharesOf(PlannedGroup group, long heap)
    {
        var own = new GroupMemory(group.Settings);
        var machine = group.Machine is { } share ? [share] : new StoreShares(heap).All;
        MemoryShare[] etcd = group.Etcd?.SharesOf(heap) is var (calls, renewals) ? [calls, renewals] : [];
        return [.. machine, own.Polls, own.Cache, .. etcd];
    }

    private static (string Name, long Bytes)[] Rows(MemoryShare share) => share is StateShare state
        ? [
            (state.Name, state.Planned),
            ("history, and leases beyond the limit", state.Peak - state.Planned),
            ("a running snapshot", state.Peak),
        ]
        : [(share.Name, share.Planned)];
}
