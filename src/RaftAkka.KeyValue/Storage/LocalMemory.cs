namespace RaftAkka.KeyValue.Storage;

/// <summary>The memory for old states that one server keeps for its own readers.</summary>
internal static class LocalMemory
{
    /// <summary>The limit for watches, and that for lists: an eighth of the heap each.</summary>
    public static readonly long Share = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 8;
}
