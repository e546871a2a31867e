namespace RaftAkka.Dispatch;

/// <summary>
/// Decides whether a thread spins briefly for the next packet before it sleeps. Waking a halted core takes
/// longer than handling a message, but polling only pays off if the packet comes. So polling starts only
/// after a long series of short gaps between packets, which a single request never produces. The score is not
/// synchronized, because a lost update only shifts the decision by one packet.
/// because a lost update only moves the decision by one packet.
/// </summary>
internal sealed class BusyPolling
{
    /// <summary>A thread polls at most this long. A pause of up to this length counts as short.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMicroseconds(250);

    private const int ScoreMin = 16, ScoreMax = 32, CostOfLongPause = 8;

    // A pause of this length resets the score.
    private static readonly TimeSpan Idle = TimeSpan.FromMilliseconds(1);

    private int _score;

    public bool PaysOff => _score >= ScoreMin;

    /// <summary>Call it for each packet, with the time since the last one was handled.</summary>
    public void OnPacket(TimeSpan pause) => _score =
        pause <= TimeMax ? Math.Min(_score + 1, ScoreMax)
        : pause < Idle ? Math.Max(_score - CostOfLongPause, 0)
        : 0;
}
