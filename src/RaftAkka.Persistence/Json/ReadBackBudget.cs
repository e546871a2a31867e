namespace RaftAkka.Persistence.Json;

/// <summary>
/// The bytes that may be read back although their shapes are known. That also finds a constructor or a
/// setter that refuses one value, and each byte more slows the writes. It is thread-safe.
/// </summary>
internal sealed class ReadBackBudget(TimeProvider clock)
{
    public const int BytesPerSecond = 16 * 1024;

    private readonly Lock _lock = new();
    private long _second = -1;
    private int _left;

    public bool TrySpend(int bytes)
    {
        var second = clock.GetTimestamp() / clock.TimestampFrequency;
        lock (_lock)
        {
            if (second > _second)
            {
                _second = second;
                _left = BytesPerSecond;
            }

            if (bytes > _left) return false;

            _left -= bytes;
            return true;
        }
    }
}
