namespace RaftAkka.Client;

/// <summary>
/// A right to send commands that can end while they are open, such as a lease. The client asks before each
/// try, because after a pause of the process it may run before any timer that would cancel them.
/// </summary>
internal interface ISendPermit
{
    /// <summary>Says in a sentence why nothing may be sent now; null if it may. Thread-safe.</summary>
    string? Obstacle { get; }
}
