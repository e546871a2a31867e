namespace RaftAkka.Memory;

/// <summary>
/// Divides one heap among the parts that claim shares of it. Replicated states come first, and count twice,
/// because a running snapshot keeps all values that are replaced meanwhile. The other parts divide the rest
/// by their weights. Thread-safe.
/// </summary>
internal sealed class MemoryPlan(long heap)
{
    private const long MiB = 1024 * 1024;

    // What a busy server's uncommitted commands and unsent answers may take, by default.
    private const long QueueBytes = 32 * MiB;

    private readonly Lock _lock = new();
    private readonly List<(object Owner, MemoryShare Share)> _claims = [];

    /// <summary>The size that the heap of this process may reach, in bytes.</summary>
    public static long ProcessHeap { get; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>The plan on which all groups of this process draw. Parts get it from their host.</summary>
    public static MemoryPlan Process { get; } = new(ProcessHeap);

    public long Heap => heap;

    /// <summary>The bytes that no part gets: for the runtime, connections, queues and garbage.</summary>
    public long Reserve => (32 * MiB) + (heap / 16);

    /// <summary>The limit of a single state. A lower one would refuse data that 0.2.0 has accepted.</summary>
    public long StateBytesMax => Math.Max((heap - (128 * MiB)) / 3, heap / 8) / MiB * MiB;

    // Even if settings or a tiny heap leave nothing, the weighted parts get this much, so that they work.
    private long WeightedMin => heap / 8;

    // Without the queues of a further group, two full ones leave the collector no room in a small heap.
    private long Divisible => heap - Reserve
        - (QueueBytes * Math.Max(0, _claims.Count(claim => claim.Share is StateShare) - 1));

    /// <summary>The smallest heap whose <see cref="StateBytesMax"/> is enough for a state.</summary>
    public static long HeapFor(long state)
    {
        var whole = (state + MiB - 1) / MiB * MiB;
        return Math.Min((3 * whole) + (128 * MiB), 8 * whole);
    }

    /// <summary>Adds shares, and sets the limits of all.</summary>
    public void Claim(object owner, params IEnumerable<MemoryShare> shares) =>
        Change(() => _claims.AddRange(shares.Select(share => (owner, share))));

    /// <summary>Gives all shares of an owner back. It may be repeated.</summary>
    public void Release(object owner) => Change(() => _claims.RemoveAll(claim => claim.Owner == owner));

    /// <summary>Call whenever a state may have changed its size. Only larger changes move limits.</summary>
    public void Report(StateShare state, long data, long total)
    {
        var change = Math.Max(Math.Abs(data - state.Used.Data), Math.Abs(total - state.Used.Total));
        if (change >= heap / 256) Change(() => state.Used = (data, total));
    }

    private void Change(Action change)
    {
        lock (_lock)
        {
            change();
            var states = _claims.Select(claim => claim.Share).OfType<StateShare>().ToList();
            var peak = states.Count > 0 ? DivideAmong(states) : 0;
            DivideRest(peak, (share, bytes) => share.Planned = bytes);
            var used = states.Sum(state => state.Used.Total);
            DivideRest(Math.Min(used, peak), (share, bytes) => share.Bytes = bytes);
        }
    }

    // Each state may take what the others leave of one pool. Its limit must not depend on its own size, which
    // is too low on a server that is catching up. Returns the memory of all states when the pool is full.
    private long DivideAmong(List<StateShare> states)
    {
        var extra = states.Sum(state => state.Extra);
        var fitting = (((Divisible - WeightedMin) / 2) - extra) / 17 * 16;
        var pool = Math.Max(MiB, states.Count == 1 ? StateBytesMax : Math.Min(StateBytesMax, fitting));
        var held = states.Sum(Held);
        foreach (var state in states)
            state.Planned = state.Bytes = Math.Max(MiB, pool - (held - Held(state))) / MiB * MiB;
        return pool + (pool / 16) + extra;

        // A large history gives way to the data of others, down to an equal part of the pool.
        long Held(StateShare state) => Math.Max(
            Math.Max(MiB, state.Used.Data), Math.Min(state.Used.Total - state.Extra, pool / states.Count));
    }

    // The most modest part comes first, and the others divide what it leaves.
    private void DivideRest(long ofStates, Action<MemoryShare, long> grant)
    {
        var parts = _claims.Select(claim => claim.Share).Where(share => share is not StateShare)
            .ToLookup(share => share.Weight > 0);
        var chosen = parts[false].Sum(share => share.Wanted);
        var rest = Math.Max(WeightedMin, Divisible - (2 * ofStates) - chosen);
        var weights = parts[true].Sum(share => share.Weight);
        foreach (var share in parts[true].OrderBy(share => share.Wanted / share.Weight))
        {
            var bytes = Math.Min(share.Wanted, rest / weights * share.Weight);
            (rest, weights) = (rest - bytes, weights - share.Weight);
            grant(share, bytes);
        }
    }
}
