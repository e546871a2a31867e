namespace RaftAkka.Memory;

/// <summary>
/// One part's share of the heap. The part reads its limit at each use, because a <see cref="MemoryPlan"/>
/// changes it. Without a plan, the part has all that it wants.
/// </summary>
/// <param name="name">What the memory is for, as an operator reads it.</param>
/// <param name="wanted">The most that the part can use, in bytes.</param>
/// <param name="weight">Its weight when memory is short; 0 for a size that the operator has chosen.</param>
internal class MemoryShare(string name, long wanted, int weight = 0)
{
    public string Name => name;

    public long Wanted { get; } = wanted;

    public int Weight => weight;

    /// <summary>The limit while all states are full. Memory that is held for long stays within it.</summary>
    public long Planned { get; set; } = wanted;

    /// <summary>The limit now: <see cref="Planned"/>, and a loan from states that are not full.</summary>
    public long Bytes { get; set; } = wanted;
}

/// <summary>The share of a replicated state in the heap, which refuses new data at its limit.</summary>
/// <param name="name">What the memory is for.</param>
/// <param name="extra">The bytes that the state keeps beside its data, even when it is full.</param>
internal sealed class StateShare(string name, long extra) : MemoryShare(name, long.MaxValue)
{
    public long Extra => extra;

    /// <summary>The memory of the full state. Its data may exceed the limit by a sixteenth.</summary>
    public long Peak => Planned + (Planned / 16) + extra;

    /// <summary>The memory of its data, and of all that it keeps, as last reported to the plan.</summary>
    public (long Data, long Total) Used { get; set; }
}
