using RaftAkka.Server.Membership;
using RaftAkka.Server.State;
using RaftAkka.Settings;

namespace RaftAkka.Server.Reads;

/// <summary>
/// The lease that this server grants its leader (dissertation §6.4.1): with each answer it promises not to
/// vote for another server for <c>election-timeout.min</c>, measured by its own clock. While a majority has
/// granted leases, no other server can be elected, and the leader may answer reads without asking: see <see
/// cref="LeaderLease"/>.
/// </summary>
/// <remarks>
/// The lease belongs to the server, not to its role: neither a lost connection nor a new term ends it,
/// although the server then forgets its leader. After a restart the server does not know what it had granted,
/// so it starts as if it had just granted a lease.
/// </remarks>
internal sealed class VoteLease(ServerContext server, Members members)
{
    private TimeSpan _until = TimeSpan.MinValue;

    /// <summary>The duration of a lease; zero if reads do not use leases.</summary>
    public TimeSpan Duration { get; } = DurationIn(server.Settings);

    /// <summary>The duration that is sent to the leader.</summary>
    public long Milliseconds => IsNeeded ? (long)Duration.TotalMilliseconds : 0;

    /// <summary>Whether this server has granted a lease, and so must not vote.</summary>
    public bool IsGranted => server.Now < _until;

    // A single server has no other leader. One that has lost its state may not know the others.
    private bool IsNeeded =>
        Duration > TimeSpan.Zero && (members.Others.Length > 0 || server.MachineHealth.Divergence is not null);

    public static TimeSpan DurationIn(RaftNodeSettings settings) =>
        settings.Reads == ReadMode.Lease ? settings.ElectionTimeoutMin : TimeSpan.Zero;

    public void Grant(TimeSpan now)
    {
        if (IsNeeded) _until = now + Duration;
    }
}
