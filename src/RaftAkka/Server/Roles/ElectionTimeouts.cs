using RaftAkka.Protocol;

namespace RaftAkka.Server.Roles;

/// <summary>
/// Creates random election timeouts, so that two servers rarely start an election at the same time (§5.2).
/// The source of random numbers is injected, so that the same seed gives the same timeouts.
/// </summary>
internal sealed class ElectionTimeouts(TimeSpan min, TimeSpan max, Random random)
{
    private const int DoublingsMax = 3;

    // The candidate syncs its vote, and then a voter syncs the term and its vote. One more may be in progress.
    private const int SyncsPerElection = 4;

    // TCP needs two or three round trips for a lost packet, and everything after it waits.
    private const int RoundTripsPerLoss = 4;
    private const int TimeoutsPerLossMax = 3;

    private TimeSpan? _askedAt;
    private TimeSpan _notBefore = TimeSpan.MinValue;
    private LogIndex _committed;
    private int _elections;

    public TimeSpan Min { get; } = min;

    /// <summary>Call when a follower gives up on its leader, and asks for pre-votes.</summary>
    /// <param name="now">The current time.</param>
    /// <param name="roundTrip">The round trip to that leader; null if the connection has closed.</param>
    public void OnLeaderLost(TimeSpan now, TimeSpan? roundTrip)
    {
        (_askedAt, _notBefore) = (roundTrip is null ? null : now, TimeSpan.MinValue);
        if (roundTrip is { } known) AllowFor(known, now);
    }

    /// <summary>Call with each answer to a pre-vote. The first one shows a round trip, too, even through a proxy.</summary>
    public void OnAnswer(TimeSpan now)
    {
        if (_askedAt is { } asked) AllowFor(now - asked, asked);
        _askedAt = null;
    }

    /// <summary>Whether round trips are so long that a lost packet still explains the leader's silence.</summary>
    public bool AwaitsLeader(TimeSpan now) => now < _notBefore;

    /// <summary>Call when the server campaigns or votes.</summary>
    public void OnElection(LogIndex committed) =>
        (_elections, _committed) = (committed == _committed ? _elections + 1 : 1, committed);

    /// <summary>
    /// The time to add to a timeout while an election runs. It covers the election's syncs, and doubles the
    /// timeout with each election in a row after which nothing was committed.
    /// </summary>
    /// <param name="committed">The commit index.</param>
    /// <param name="sync">The usual duration of a sync.</param>
    public TimeSpan DrawBackoff(LogIndex committed, TimeSpan sync)
    {
        var failures = committed == _committed ? Math.Clamp(_elections - 1, 0, DoublingsMax) : 0;
        var longest = (max * ((1 << failures) - 1)) + (SyncsPerElection * sync);
        return longest == TimeSpan.Zero ? longest : longest * (0.5 + (random.NextDouble() / 2));
    }

    public TimeSpan Draw() => Min + (max - Min) * random.NextDouble();

    /// <summary>
    /// The timeout before the next attempt when the connection to the leader is known to be broken. The other
    /// servers may notice the failure slightly later, and a full election timeout would waste the early
    /// detection.
    /// </summary>
    public TimeSpan DrawShort() => Min * (0.1 + 0.2 * random.NextDouble());

    // A shorter round trip may only be TCP's delayed acknowledgement, which waits for the next heartbeat.
    private void AllowFor(TimeSpan roundTrip, TimeSpan asked)
    {
        var wait = TimeSpan.FromTicks(Math.Min(RoundTripsPerLoss * roundTrip.Ticks, TimeoutsPerLossMax * max.Ticks));
        if (roundTrip >= 0.3 * Min && asked + wait > _notBefore) _notBefore = asked + wait;
    }
}
