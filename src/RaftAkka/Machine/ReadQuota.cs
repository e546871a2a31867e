using RaftAkka.Memory;

namespace RaftAkka.Machine;

/// <summary>
/// Limits the total size of the unanswered queries at one server, from their arrival until the state machine
/// has answered them. When a slow machine uses up the limit, clients are refused as busy. Thread-safe.
/// </summary>
internal sealed class ReadQuota
{
    private readonly Func<long> _bytesMax;
    private readonly string _whatTheyDo;
    private long _bytes;

    /// <param name="bytesMax">The number of bytes at which no further batch is accepted.</param>
    public ReadQuota(long bytesMax)
        : this(() => bytesMax, "are unanswered")
    {
    }

    private ReadQuota(Func<long> bytesMax, string whatTheyDo)
    {
        _bytesMax = bytesMax;
        _whatTheyDo = whatTheyDo;
    }

    /// <summary>The size of the unanswered queries.</summary>
    public long Bytes => Interlocked.Read(ref _bytes);

    public long BytesMax => _bytesMax();

    /// <summary>Whether a further batch is accepted. That batch may exceed the limit.</summary>
    public bool IsBelowLimit => Bytes < BytesMax;

    /// <summary>The facts for a refusal.</summary>
    public string Refusal => $"{Bytes} bytes of queries {_whatTheyDo}; the limit is {BytesMax}";

    /// <summary>A quota of long polls.</summary>
    /// <param name="memory">A share of the heap, whose present size is the limit.</param>
    public static ReadQuota OfPolls(MemoryShare memory) => new(() => memory.Bytes, "wait for a change");

    /// <summary>Counts a batch of queries, unless the limit is reached.</summary>
    /// <returns>Whether the batch is accepted.</returns>
    public bool TryTake(int bytes)
    {
        if (!IsBelowLimit) return false;

        Take(bytes);
        return true;
    }

    /// <summary>Counts a batch of queries that the caller has accepted by <see cref="IsBelowLimit"/>.</summary>
    public void Take(int bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Call when an accepted batch was answered or refused.</summary>
    public void Return(int bytes) => Interlocked.Add(ref _bytes, -bytes);
}
