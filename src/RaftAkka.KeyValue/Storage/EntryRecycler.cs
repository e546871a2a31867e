using System.Runtime.InteropServices;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Reuses the arrays of replaced entries. A background collection does not compact, and .NET hardly fills
/// small holes between old objects. So a large store would grow with every put beside a list or a snapshot.
/// </summary>
/// <remarks>
/// A replaced array waits for the end of its command, and of each <see cref="EntryClaim"/> from before it was
/// replaced. Only the thread that changes the store calls this class.
/// </remarks>
internal sealed class EntryRecycler
{
    // The end of a list can free hundreds of thousands of arrays. None of them is in a processor's cache, so
    // reading all their lengths at once would stall the writes.
    private const int FreedPerExchange = 4;

    private const int ArrayBytesMax = 16 * 1024;
    private const int OverheadBytes = 32;

    private readonly Queue<byte[]> _waiting = new();
    private readonly Dictionary<int, Stack<byte[]>> _sparesByLength = [];

    // Sorted by position. A position counts all arrays that have ever waited.
    private readonly List<(long Position, WeakReference<EntryClaim> Claim)> _claims = [];
    private long _first;
    private long _committed;
    private long _waitingBytes;
    private long _spareBytes;
    private long _bytesMax;

    private long End => _first + _waiting.Count;

    /// <summary>Call when the store is captured.</summary>
    public EntryClaim Claim() => Claim(End);

    /// <summary>Claims the entries that are replaced from a position on.</summary>
    public EntryClaim Claim(long position)
    {
        _claims.RemoveAll(other => HasEnded(other.Claim));
        var claim = new EntryClaim(this, position);
        var before = _claims.FindLastIndex(other => other.Position <= position);
        _claims.Insert(before + 1, (position, new(claim)));
        return claim;
    }

    /// <summary>Call at the end of a command, which may read the entries that it has replaced.</summary>
    /// <param name="storeMemory">The store's size. The recycler grows to half of it at most.</param>
    /// <param name="share">Its share of the heap, in bytes.</param>
    public void OnCommitted(long storeMemory, long share)
    {
        _bytesMax = Math.Min(share, storeMemory / 2);
        var hasStoreShrunk = _waitingBytes + _spareBytes > (2 * _bytesMax) + ArrayBytesMax;
        if (hasStoreShrunk) DropAll();
        _committed = End;
    }

    /// <summary>Takes an array that the store no longer has, and returns the one to store instead.</summary>
    /// <returns>The replacement, or a copy of it in a reused array.</returns>
    public byte[] Exchange(byte[] replaced, byte[] replacement)
    {
        for (var freed = 0; freed < FreedPerExchange && IsFirstFree(); freed++) FreeFirst();
        if (replaced.Length <= ArrayBytesMax) Retire(replaced);
        if (!_sparesByLength.TryGetValue(replacement.Length, out var spares) || !spares.TryPop(out var spare))
            return replacement;

        _spareBytes -= SizeOf(spare);
        replacement.CopyTo(spare, 0);
        return spare;
    }

    private static int SizeOf(byte[] array) => array.Length + OverheadBytes;

    private static bool HasEnded(WeakReference<EntryClaim> claim) =>
        !claim.TryGetTarget(out var target) || target.HasEnded;

    private bool IsFirstFree()
    {
        while (_claims.Count > 0 && HasEnded(_claims[0].Claim)) _claims.RemoveAt(0);
        return _first < _committed && (_claims.Count == 0 || _first < _claims[0].Position);
    }

    private void FreeFirst()
    {
        var array = _waiting.Dequeue();
        _first++;
        (_waitingBytes, _spareBytes) = (_waitingBytes - SizeOf(array), _spareBytes + SizeOf(array));
        (CollectionsMarshal.GetValueRefOrAddDefault(_sparesByLength, array.Length, out _) ??= []).Push(array);
    }

    private void Retire(byte[] array)
    {
        if (_waitingBytes + _spareBytes >= _bytesMax)
        {
            // Spares that have piled up have lengths that puts no longer use.
            if (_spareBytes <= _bytesMax * 0.9) return;

            _sparesByLength.Clear();
            _spareBytes = 0;
        }

        _waitingBytes += SizeOf(array);
        _waiting.Enqueue(array);
    }

    private void DropAll()
    {
        (_first, _waitingBytes, _spareBytes) = (End, 0, 0);
        _waiting.Clear();
        _waiting.TrimExcess();
        _sparesByLength.Clear();
    }
}
