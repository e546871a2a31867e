namespace RaftAkka.Settings;

/// <summary>How a leader confirms its leadership before it answers a linearizable read.</summary>
public enum ReadMode
{
    /// <summary>
    /// It asks the other servers, once for all queued reads (ReadIndex, dissertation §6.4). Independent of
    /// clocks.
    /// </summary>
    ReadIndex,

    /// <summary>
    /// It relies on the vote leases in the last answers of the other servers (dissertation §6.4.1), and asks
    /// only when they have expired. This saves a round trip but depends on the clocks: see <see
    /// cref="RaftNodeSettings.ClockDrift"/>. A machine whose monotonic clock stops, such as one that is
    /// suspended or moved to another host, may answer with stale data when it resumes.
    /// </summary>
    Lease,
}
