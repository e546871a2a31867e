namespace RaftAkka.Cluster.Groups;

/// <summary>Whether a Raft server of this node votes and has caught up. A rollout waits for that.</summary>
/// <remarks>
/// During an election, all servers lack a leader at once, and a load balancer would be left without a node.
/// Requests only wait for it. So a server that was ready stays so until its problem has lasted a while.
/// </remarks>
/// <param name="catchUp">Waits for the server, and says why it is not ready; null if it is.</param>
/// <param name="time">The clock.</param>
internal sealed class ServerReadiness(
    Func<TimeSpan, CancellationToken, Task<string?>> catchUp, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    // A probe usually waits for a second, and a node has two servers.
    private static readonly TimeSpan PatientTimeout = TimeSpan.FromMilliseconds(300);

    private readonly Lock _lock = new();
    private bool _wasReady;
    private long? _failsSince;

    private bool IsPatient
    {
        get
        {
            lock (_lock)
                return _wasReady && (_failsSince is not { } since || time.GetElapsedTime(since) < Patience);
        }
    }

    /// <summary>Why the server is not ready; null if it is.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken stop)
    {
        var isPatient = IsPatient;
        var problem = await catchUp(isPatient ? PatientTimeout : Timeout, stop).ConfigureAwait(false);
        lock (_lock)
        {
            _wasReady |= problem is null;
            _failsSince = problem is null ? null : _failsSince ?? time.GetTimestamp();
        }

        return isPatient ? null : problem;
    }
}
