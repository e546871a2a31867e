namespace RaftAkka.Memory;

/// <summary>What a journal's state machine keeps in the heap. The tool plans it without RocksDB.</summary>
internal static class JournalMemory
{
    /// <summary>One of the two generations in the cache of persistence ids.</summary>
    public const int IdGenerationBytes = 16 * 1024 * 1024;

    /// <summary>One of the two buffers of the newest events.</summary>
    public const int TailBufferBytes = 2 * 1024 * 1024;

    /// <summary>No plan changes this share, so all journals claim the same object.</summary>
    public static MemoryShare Share { get; } =
        new("recent ids and events", 2 * (IdGenerationBytes + TailBufferBytes));
}
