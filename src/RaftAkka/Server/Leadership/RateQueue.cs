namespace RaftAkka.Server.Leadership;

/// <summary>
/// A queue whose items leave at a rate in bytes. An item leaves as soon as those before it are paid for, so
/// even one that is larger than a second's rate gets through.
/// </summary>
internal sealed class RateQueue<T>
{
    // Unused credit is kept for several heartbeats, at which the queue is emptied.
    private const double CreditSecondsMax = 0.25;

    private readonly Queue<(T Item, int Bytes)> _waiting = new();
    private double _credit;
    private TimeSpan _creditedAt;

    /// <summary>The size of the waiting items.</summary>
    public long Bytes { get; private set; }

    public void Add(T item, int bytes)
    {
        _waiting.Enqueue((item, bytes));
        Bytes += bytes;
    }

    /// <summary>Takes the items that may leave now.</summary>
    /// <param name="rate">The bytes in a second; null for no limit.</param>
    /// <param name="now">The monotonic time.</param>
    public IReadOnlyList<T> Take(long? rate, TimeSpan now)
    {
        var seconds = (now - _creditedAt).TotalSeconds;
        _credit = rate is { } limit ? Math.Min(_credit + (seconds * limit), CreditSecondsMax * limit) : 0;
        _creditedAt = now;
        if (_waiting.Count == 0) return [];

        List<T> taken = [];
        while (_credit >= 0 && _waiting.TryDequeue(out var next))
        {
            taken.Add(next.Item);
            Bytes -= next.Bytes;
            if (rate is not null) _credit -= next.Bytes;
        }

        return taken;
    }
}
