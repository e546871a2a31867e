using System.Collections.Concurrent;
using System.Runtime.InteropServices;

namespace RaftAkka.KeyValue.Storage;

/// <summary>
/// Reuses the arrays of replaced entries. A background collection does not compact, and .NET hardly fills
/// small holes between old objects. So a large store would grow with every put beside a list or a snapshot.
/// </summary>
/// <remarks>
/// Readers need not report when they are done: an array is reused only after the garbage collector has found
/// no other reference to it. Only the thread that changes the tree calls this class.
/// </remarks>
internal sealed class EntryRecycler
{
    public const int BatchArrays = 1024;

    // One collection can free hundreds of thousands of arrays. None of them is in a processor's cache, so
    // reading all their lengths at once would stall the writes.
    private const int TakenPerExchange = 4;

    private const int ArrayBytesMax = 16 * 1024;
    private static readonly long BytesMax =
        Math.Min(512L << 20, GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 16);

    private readonly ConcurrentQueue<Stack<byte[]>> _unreferenced = new();
    private readonly Dictionary<int, Stack<byte[]>> _sparesByLength = [];
    private Stack<byte[]>? _freed;
    private Batch? _batch;
    private long _retiredBytes;
    private long _spareBytes;

    /// <summary>Takes an array that the tree no longer has, and returns the one to store instead.</summary>
    /// <returns>The replacement, or a copy of it in a reused array.</returns>
    public byte[] Exchange(byte[] replaced, byte[] replacement)
    {
        for (var taken = 0; taken < TakenPerExchange; taken++)
            if (_freed is { Count: > 0 } || _unreferenced.TryDequeue(out _freed)) AddSpare(_freed.Pop());
        if (replaced.Length <= ArrayBytesMax) Retire(replaced);
        if (!_sparesByLength.TryGetValue(replacement.Length, out var spares) || !spares.TryPop(out var spare))
            return replacement;

        _spareBytes -= spare.Length;
        replacement.CopyTo(spare, 0);
        return spare;
    }

    private void Retire(byte[] array)
    {
        if (_retiredBytes + _spareBytes > BytesMax)
        {
            // Spares that have piled up have lengths that puts no longer use.
            if (_spareBytes < BytesMax * 0.9) return;

            _sparesByLength.Clear();
            _spareBytes = 0;
        }

        _retiredBytes += array.Length;
        _batch ??= new Batch(_unreferenced);
        if (_batch.Add(array) == BatchArrays) _batch = null;
    }

    private void AddSpare(byte[] array)
    {
        (_retiredBytes, _spareBytes) = (_retiredBytes - array.Length, _spareBytes + array.Length);
        (CollectionsMarshal.GetValueRefOrAddDefault(_sparesByLength, array.Length, out _) ??= []).Push(array);
    }

    // Nothing refers to a full batch. A collection clears weak handles before it revives the objects that
    // finalizers need. So a cleared handle proves that only the batch still has the array.
    private sealed class Batch(ConcurrentQueue<Stack<byte[]>> unreferenced)
    {
        private readonly Stack<byte[]> _arrays = new(BatchArrays);
        private readonly Stack<GCHandle> _handles = new(BatchArrays);

        ~Batch()
        {
            if (_handles is null) return;   // The constructor ran out of memory.

            while (_handles.TryPeek(out var handle) && handle.Target is null) _handles.Pop().Free();
            if (_handles.Count > 0) GC.ReRegisterForFinalize(this);
            else unreferenced.Enqueue(_arrays);
        }

        public int Add(byte[] array)
        {
            _handles.Push(GCHandle.Alloc(array, GCHandleType.Weak));
            _arrays.Push(array);
            return _arrays.Count;
        }
    }
}
