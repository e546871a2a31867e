namespace RaftAkka.Protocol;

/// <summary>The size of a managed state. All sizes are in bytes.</summary>
/// <param name="Keys">The number of keys.</param>
/// <param name="Bytes">The size of keys and values.</param>
/// <param name="BytesMax">The operator's limit for that size, which replaces the memory limit.</param>
/// <param name="HistoryBytes">The size of the history.</param>
/// <param name="Memory">The estimated memory of keys, values and leases.</param>
/// <param name="MemoryLimit">The limit for that memory in the log; 0 if the log has none yet.</param>
internal readonly record struct StateUsage(
    long Keys, long Bytes, long? BytesMax, long HistoryBytes, long Memory, long MemoryLimit)
{
    /// <summary>The size that counts, and its limit, which is null if there is none.</summary>
    /// <param name="planned">The memory limit that the leader is going to log; 0 if none.</param>
    public (long Used, long? Limit) Quota(long planned) =>
        BytesMax is not null ? (Bytes, BytesMax)
        : MemoryLimit > 0 ? (Memory, MemoryLimit)
        : (Memory, planned > 0 ? planned : null);
}
