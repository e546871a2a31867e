namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Keeps the <see cref="EntryRecycler"/> from reusing the entries of a captured state. Its owner disposes it
/// after the last read, on any thread. The claim of a query that is never answered, or of a list in a store
/// that was replaced, ends when it is collected.
/// </summary>
/// <param name="recycler">The recycler of the store.</param>
/// <param name="position">The number of entries that were replaced before the capture.</param>
internal sealed class EntryClaim(EntryRecycler recycler, long position) : IDisposable
{
    private volatile bool _hasEnded;

    public bool HasEnded => _hasEnded;

    /// <summary>Another claim on the same entries. Only for the thread that changes the store.</summary>
    public EntryClaim Share()
    {
        ThrowIfEnded();
        return recycler.Claim(position);
    }

    /// <summary>
    /// Call after reading. It throws if the entries may have been reused meanwhile. Until the call, the
    /// garbage collector cannot end the claim.
    /// </summary>
    public void ThrowIfEnded()
    {
        Interlocked.MemoryBarrier();
        if (_hasEnded) throw new ObjectDisposedException(null, "The captured store was read after Dispose.");
    }

    public void Dispose() => _hasEnded = true;

    /// <summary>Returns a function that reads once, and then ends the claim if there is one.</summary>
    public static Func<ReadOnlyMemory<byte>> EndAfter(EntryClaim? claim, Func<ReadOnlyMemory<byte>> read) =>
        claim is null ? read : () =>
        {
            using (claim) return read();
        };
}
