namespace RaftAkka.Client;

/// <summary>
/// A right to send commands that can lapse or end, such as a lease. The client asks before each
/// try, because after a pause of the process it may run before any timer that would cancel them.
/// </summary>
internal interface ISendPermit
{
    /// <summary>Says in a sentence why nothing may be sent now; null if it may. Thread-safe.</summary>
    string? Obstacle { get; }

    /// <summary>
    /// Whether the obstacle is permanent, so that the open commands fail. Until then they wait, and so do
    /// the client's other commands in their batches or behind them. Thread-safe.
    /// </summary>
    bool HasEnded { get; }
}
