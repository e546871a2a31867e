namespace RaftAkka.Cluster.Aggregates.Overload;

/// <summary>Limits the requests that wait at one instance, for all aggregates. Thread-safe.</summary>
internal sealed class RequestBudget(int countMax)
{
    /// <summary>The calls that one instance may have open.</summary>
    public const int CallsMax = 2_000;

    /// <summary>
    /// The requests that may wait at the aggregates of one instance. In an overload, the calls of all
    /// instances gather at the slowest. A refusal there is slow and costly, so those of three instances fit,
    /// as long as they are small.
    /// </summary>
    public const int WaitingMax = 3 * CallsMax;

    /// <summary>
    /// The enumerations that may follow histories at one instance. Their polls share the quota of the
    /// journal's client with those of views, projections and reminders, and must leave room for them.
    /// </summary>
    public const int FollowersMax = 10_000;

    public const int BytesMax = 16 * 1024 * 1024;

    private int _count;
    private int _bytes;

    public string Limits { get; } = LimitsOf(countMax);

    public int Count => Volatile.Read(ref _count);

    public bool IsFull => Count >= countMax;

    /// <summary>The used share of the limit that is nearer.</summary>
    public double Share => Math.Max((double)Count / countMax, (double)Volatile.Read(ref _bytes) / BytesMax);

    public static string LimitsOf(int countMax) => $"{countMax} requests or {BytesMax >> 20} MiB";

    public bool TryTake(int bytes)
    {
        var (count, total) = (Interlocked.Increment(ref _count), Interlocked.Add(ref _bytes, bytes));
        if (count <= countMax && total <= BytesMax) return true;

        Return(bytes);
        return false;
    }

    public void Return(int bytes)
    {
        Interlocked.Decrement(ref _count);
        Interlocked.Add(ref _bytes, -bytes);
    }
}
