using RaftAkka.Memory;

namespace RaftAkka.KeyValue.Storage;

/// <summary>One store's shares of a heap: for its state, and for old states that its readers need.</summary>
internal sealed class StoreShares(long heap)
{
    /// <summary>For captures, and states that no machine has yet.</summary>
    public static StoreShares Unclaimed { get; } = new(MemoryPlan.ProcessHeap);

    public StateShare State { get; } = new("keys and values", KeyValueState.HistoryReserve);

    public MemoryShare Lists { get; } = new("old values for lists", heap / 8, weight: 3);

    public MemoryShare Watches { get; } = new("old changes for watches", heap / 8, weight: 2);

    public MemoryShare Recycler { get; } = new("reused arrays", Math.Min(512L << 20, heap / 16), weight: 1);

    public IReadOnlyList<MemoryShare> All => field ??= [State, Lists, Watches, Recycler];
}
