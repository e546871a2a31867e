namespace RaftAkka.Cluster.Aggregates.Requests;

/// <summary>Limits the requests that wait at one instance, for all aggregates. Thread-safe.</summary>
internal sealed class RequestBudget
{
    public const int CountMax = 2_000;
    public const int BytesMax = 16 * 1024 * 1024;

    public static readonly string Limits = $"{CountMax} requests or {BytesMax >> 20} MiB";

    private int _count;
    private int _bytes;

    public int Count => Volatile.Read(ref _count);

    public bool IsFull => Count >= CountMax;

    /// <summary>The used share of the limit that is nearer.</summary>
    public double Share => Math.Max((double)Count / CountMax, (double)Volatile.Read(ref _bytes) / BytesMax);

    public bool TryTake(int bytes)
    {
        var (count, total) = (Interlocked.Increment(ref _count), Interlocked.Add(ref _bytes, bytes));
        if (count <= CountMax && total <= BytesMax) return true;

        Return(bytes);
        return false;
    }

    public void Return(int bytes)
    {
        Interlocked.Decrement(ref _count);
        Interlocked.Add(ref _bytes, -bytes);
    }
}
