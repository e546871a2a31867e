namespace RaftAkka.Protocol.Sessions;

/// <summary>
/// The unacknowledged results of one session, sorted by number. A client numbers its commands consecutively
/// and acknowledges the lowest first, so results are usually added at one end and removed at the other, and
/// found in one step. Any other order is only slower.
/// </summary>
internal sealed class PendingResults
{
    // What a result needs at most beside its own bytes: four places in the ring (see TrimExcess), and the header of its
    // array. It is a constant, not the memory in use, so that all servers count the same and evict the same sessions.
    private const int OverheadBytes = 128;

    private const int CapacityMin = 16;

    // A ring buffer whose length is a power of two.
    private Pending[] _ring = [];
    private int _first;

    public PendingResults()
    {
    }

    public PendingResults(PendingResults other)
    {
        (Count, Bytes) = (other.Count, other.Bytes);
        if (Count == 0) return;

        _ring = new Pending[CapacityFor(Count)];
        for (var i = 0; i < Count; i++) _ring[i] = other[i];
    }

    public int Count { get; private set; }

    /// <summary>The memory for the results, in bytes: their total size, and 128 bytes for each.</summary>
    public long Bytes { get; private set; }

    /// <summary>The total size of the results alone, in bytes.</summary>
    public long PayloadBytes => Bytes - ((long)Count * OverheadBytes);

    /// <summary>The number of places for results that are allocated.</summary>
    public int Capacity => _ring.Length;

    /// <summary>The result at a position, starting with the lowest number.</summary>
    public ref readonly Pending this[int at] => ref Slot(at);

    /// <summary>Finds the position of a result, or the position at which to insert it.</summary>
    public bool Find(long sequence, out int at)
    {
        at = Count;
        if (Count == 0 || sequence > Slot(Count - 1).Sequence) return false;

        // The position if no number is missing; otherwise the result is before it.
        var (low, high) = (0, Count - 1);
        var guess = sequence - Slot(0).Sequence;
        if (guess >= 0 && guess < Count)
        {
            at = (int)guess;
            if (Slot(at).Sequence == sequence) return true;
            high = at;
        }

        while (low < high)
        {
            at = (low + high) >>> 1;
            if (Slot(at).Sequence < sequence) low = at + 1;
            else high = at;
        }

        at = low;
        return Slot(at).Sequence == sequence;
    }

    /// <summary>Inserts a result at the position that <see cref="Find"/> has returned.</summary>
    public void Insert(int at, long sequence, ReadOnlyMemory<byte> result)
    {
        if (Count == _ring.Length) Resize(Count + 1);

        if (at < Count / 2)
        {
            _first = (_first - 1) & (_ring.Length - 1);
            Count++;
            for (var i = 0; i < at; i++) Slot(i) = Slot(i + 1);
        }
        else
        {
            for (var i = Count++; i > at; i--) Slot(i) = Slot(i - 1);
        }

        Slot(at) = new Pending(sequence, result);
        Bytes += result.Length + OverheadBytes;
    }

    /// <summary>Removes the results of all commands up to a number.</summary>
    public void ForgetThrough(long sequence)
    {
        while (Count > 0 && Slot(0).Sequence <= sequence)
        {
            Bytes -= Slot(0).Result.Length + OverheadBytes;
            Slot(0) = default;
            _first = (_first + 1) & (_ring.Length - 1);
            Count--;
        }
    }

    /// <summary>Makes room for more results at once.</summary>
    public void Reserve(int results)
    {
        if (Count + results > _ring.Length) Resize(Count + results);
    }

    /// <summary>
    /// Frees places if less than a quarter is in use. Call after a batch, not between its acknowledgement and its
    /// results, which usually need the places again.
    /// </summary>
    public void TrimExcess()
    {
        if (_ring.Length > CapacityMin && Count < _ring.Length / 4) Resize(Count);
    }

    private ref Pending Slot(int at) => ref _ring[(_first + at) & (_ring.Length - 1)];

    private void Resize(int count)
    {
        var ring = new Pending[CapacityFor(count)];
        for (var i = 0; i < Count; i++) ring[i] = Slot(i);
        (_ring, _first) = (ring, 0);
    }

    private static int CapacityFor(int count) =>
        Math.Max(CapacityMin, (int)System.Numerics.BitOperations.RoundUpToPowerOf2((uint)count));

    internal readonly record struct Pending(long Sequence, ReadOnlyMemory<byte> Result);
}
