namespace RaftAkka.Hosting.Health;

/// <summary>Whether a Raft server of this node votes and has caught up. A rollout waits for that.</summary>
/// <remarks>
/// During an election, all servers lack a leader at once, and a load balancer would be left without a node.
/// Requests only wait for it. So a server counts as ready for a few seconds after it last was.
/// </remarks>
/// <param name="catchUp">Waits for the server, and says why it is not ready; null if it is.</param>
/// <param name="time">The clock.</param>
internal sealed class ServerReadiness(
    Func<TimeSpan, CancellationToken, Task<string?>> catchUp, TimeProvider time)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private long _readyAt;
    private volatile bool _wasReady;

    /// <summary>Why the server is not ready; null if it is.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken stop)
    {
        var isPatient = _wasReady && time.GetElapsedTime(Volatile.Read(ref _readyAt)) < Patience;
        var timeout = isPatient ? GroupHealth.ShortTimeout : GroupHealth.Timeout;
        var problem = await catchUp(timeout, stop).ConfigureAwait(false);
        if (problem is not null) return isPatient ? null : problem;

        Volatile.Write(ref _readyAt, time.GetTimestamp());
        _wasReady = true;
        return null;
    }
}
