using RaftAkka.Protocol;

namespace RaftAkka.Server.Roles;

/// <summary>The leader that a follower follows, and the time since its last message.</summary>
/// <param name="leader">The leader; null if it is unknown.</param>
/// <param name="now">The current time.</param>
/// <param name="electionTimeout">The election timeout.</param>
/// <param name="voteLease">
/// The duration of the vote lease that each message of the leader renews; zero without leases.
/// </param>
internal sealed class LeaderWatch(ServerId? leader, TimeSpan now, TimeSpan electionTimeout, TimeSpan voteLease)
{
    private TimeSpan _backoff;

    /// <summary>The leader of this term; null if it is unknown.</summary>
    public ServerId? Leader { get; private set; } = leader;

    /// <summary>The time of the leader's last message, or of the start of this role.</summary>
    public TimeSpan LastHeard { get; private set; } = now;

    /// <summary>The election timeout.</summary>
    public TimeSpan ElectionTimeout => electionTimeout;

    /// <summary>
    /// Whether the transport has reported a broken connection to the leader, and no message arrived since.
    /// </summary>
    public bool IsDisconnected { get; private set; }

    /// <summary>The time at which an election starts, unless the leader is heard again.</summary>
    public TimeSpan Deadline => LastHeard + (IsDisconnected ? voteLease : electionTimeout + _backoff);

    public bool HasElapsed(TimeSpan now) => now >= Deadline;

    /// <summary>
    /// Whether a leader was heard recently, so that no candidate gets a vote (dissertation §4.2.3).
    /// </summary>
    public bool HasLiveLeader(TimeSpan now, TimeSpan electionTimeoutMin) =>
        Leader is not null && !(IsDisconnected && HasElapsed(now)) && now - LastHeard < electionTimeoutMin;

    public void OnHeard(ServerId leader, TimeSpan now)
    {
        Leader = leader;
        LastHeard = now;
        IsDisconnected = false;
        _backoff = TimeSpan.Zero;
    }

    public void OnDisconnected() => IsDisconnected = true;

    /// <summary>Forgets a leader that has been silent for too long, so that clients no longer get its name.</summary>
    public void Forget() => Leader = null;

    /// <summary>Restarts the election timeout during another server's election, and lengthens it until a leader is heard.</summary>
    public void AwaitElection(TimeSpan now, TimeSpan backoff) => (LastHeard, _backoff) = (now, backoff);

    /// <summary>
    /// Restarts the election timeout, but never shortens it. A candidate asks again while it waits for a
    /// slower voter, and this server must not campaign meanwhile.
    /// </summary>
    public void OnVoteRequested(TimeSpan now) =>
        AwaitElection(now, LastHeard + _backoff > now ? LastHeard + _backoff - now : TimeSpan.Zero);
}
