namespace RaftAkka.Server.Leadership;

/// <summary>
/// The exponential back-off of a leader that cannot write or apply entries and tries to transfer leadership: at once, then
/// after 1, 2, 4 … up to 32 intervals. Each attempt blocks new commands for an election timeout.
/// </summary>
/// <param name="interval">The first pause.</param>
internal sealed class TransferBackoff(TimeSpan interval)
{
    private const int DoublingsMax = 5;

    private int _attempts;
    private TimeSpan _next = TimeSpan.MinValue;

    public bool IsDue(TimeSpan now) => now >= _next;

    public void OnAttempt(TimeSpan now)
    {
        _next = now + interval * (1 << Math.Min(_attempts, DoublingsMax));
        _attempts++;
    }

    /// <summary>Call when the disk and the state machine work again.</summary>
    public void Reset() => (_attempts, _next) = (0, TimeSpan.MinValue);
}
