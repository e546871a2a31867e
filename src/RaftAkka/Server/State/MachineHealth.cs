namespace RaftAkka.Server.State;

/// <summary>
/// The health of the server's state machine. Without a working one, a leader replicates entries but cannot answer clients. So
/// it transfers leadership to a server whose state machine works.
/// Deviation: in the paper a leader either works or has failed.
/// </summary>
/// <param name="now">Returns the monotonic time.</param>
/// <param name="timeout">The time after which a state machine that applies nothing counts as hanging.</param>
internal sealed class MachineHealth(Func<TimeSpan> now, TimeSpan timeout)
{
    private TimeSpan? _waitingSince;
    private int _restoring;
    private string? _unknownCommand;

    /// <summary>Why the state machine is suspended until an upgrade or a repair; null if it is not.</summary>
    public string? Suspension => Divergence ?? _unknownCommand;

    /// <summary>Whether the state is sound, but only another version can apply the next command.</summary>
    public bool NeedsOtherVersion => Divergence is null && _unknownCommand is not null;

    /// <summary>The problem of a server that was outvoted; null for others.</summary>
    public string? Divergence { get; set; }

    /// <summary>Whether the state has old entries that the <c>ReplayCheck</c> has yet to confirm.</summary>
    public bool IsUnchecked { get; set; }

    /// <summary>The additional time that the state machine gets, because it may be waiting for a slow disk.</summary>
    public TimeSpan Allowance { get; set; }

    /// <summary>
    /// Whether a follower has applied nothing for a long time because of its storage's backlog.
    /// </summary>
    public bool IsPaused { get; set; }

    /// <summary>Whether the state machine hangs, restores a snapshot, or is suspended or paused.</summary>
    public bool IsImpaired => Suspension is not null || _restoring > 0 || IsHanging || IsPaused;

    /// <summary>The state machine's problem, for the operator; null if there is none.</summary>
    public string? Problem => Suspension ?? (
        _restoring > 0 ? null
        : IsPaused ? ServerProblems.MachineIsPaused
        : IsHanging ? ServerProblems.MachineHangs(timeout)
        : null);

    private bool IsHanging => now() - _waitingSince >= timeout + Allowance;

    /// <summary>Call when the state machine gets entries.</summary>
    public void OnDispatched() => _waitingSince ??= now();

    /// <summary>Call when the state machine has applied entries.</summary>
    /// <param name="isIdle">True if no more entries are waiting to be applied.</param>
    public void OnApplied(bool isIdle) => _waitingSince = isIdle ? null : now();

    /// <summary>Call when the state machine begins to restore a snapshot.</summary>
    public void OnRestoring() => _restoring++;

    /// <summary>
    /// Call when the state machine has restored a snapshot. The snapshot includes the effects of any unknown
    /// command, which ends that suspension.
    /// </summary>
    public void OnRestored()
    {
        _restoring--;
        _unknownCommand = null;
    }

    /// <summary>Call when the state machine does not know a committed command.</summary>
    public void OnSuspended(string reason) => _unknownCommand = ServerProblems.MachineIsSuspended(reason);
}
