namespace RaftAkka.Dispatch;

/// <summary>
/// Decides whether a thread looks for the next packet for a moment before it sleeps. Waking a halted core
/// takes longer than handling a message, but polling only pays off if the packet comes. So it needs a long
/// series of short pauses, which the few packets of one request never are. Threads may race for the score,
/// because a lost update only moves the decision by one packet.
/// </summary>
internal sealed class BusyPolling
{
    /// <summary>A thread polls at most this long. A pause is short if it has not been longer.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMicroseconds(250);

    private const int ScoreMin = 16, ScoreMax = 32, CostOfLongPause = 8;

    // Nothing of a series counts after this pause.
    private static readonly TimeSpan Idle = TimeSpan.FromMilliseconds(1);

    private int _score;

    public bool PaysOff => _score >= ScoreMin;

    /// <summary>Call it for each packet, with the time since the last one was handled.</summary>
    public void OnPacket(TimeSpan pause) => _score =
        pause <= TimeMax ? Math.Min(_score + 1, ScoreMax)
        : pause < Idle ? Math.Max(_score - CostOfLongPause, 0)
        : 0;
}
