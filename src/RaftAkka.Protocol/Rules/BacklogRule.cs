using RaftAkka.Protocol.Engines;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Protocol.Rules;

/// <summary>
/// What servers do about a <see cref="StorageBacklog"/>. The leader slows writes before they enter the log,
/// so that reads never wait behind them. A follower that the leader does not wait for stops applying.
/// </summary>
internal static class BacklogRule
{
    /// <summary>From this percentage on, the leader slows writes.</summary>
    public const int SlowFrom = 100;

    /// <summary>From this percentage on, writes only trickle.</summary>
    public const int SevereFrom = 150;

    /// <summary>From this percentage on, a follower applies nothing.</summary>
    public const int PauseFrom = 200;

    private const double FirstRate = 64 * 1024 * 1024;
    private const double SevereRate = 256 * 1024;
    private const double LowestRate = 16 * 1024;

    /// <summary>The bytes of commands that a leader admits in a second; null for no limit.</summary>
    /// <remarks>
    /// The rate falls until it meets the speed of the disk, whatever that is. It never reaches zero, so a
    /// server that starts with a backlog still takes writes.
    /// </remarks>
    public static long? RateAt(int percent)
    {
        const double Span = SevereFrom - SlowFrom;
        if (percent < SlowFrom) return null;

        var rate = percent < SevereFrom
            ? FirstRate * Math.Pow(SevereRate / FirstRate, (percent - SlowFrom) / Span)
            : SevereRate * Math.Pow(0.5, (percent - SevereFrom) / Span);
        return (long)Math.Max(rate, LowestRate);
    }

    /// <summary>
    /// Whether a server passes no more entries to its state machine. A leader's reads would wait for those
    /// entries, so it only pauses for a flush, without which its memory would grow.
    /// </summary>
    public static bool Pauses(StorageBacklog backlog, bool leads) =>
        backlog.IsMemoryFull || (!leads && backlog.Percent >= PauseFrom);

    /// <summary>
    /// The server whose backlog sets the rate: the slowest of the fastest majority, or the leader if its own
    /// backlog is larger, because it has to apply each command to answer it.
    /// </summary>
    /// <param name="members">The members.</param>
    /// <param name="leader">The leader.</param>
    /// <param name="followers">The followers that answer. One that tells no backlog has 0 percent.</param>
    public static ServerBacklog Deciding(
        Configuration members, ServerBacklog leader, IReadOnlyList<ServerBacklog> followers)
    {
        var candidates = followers
            .Where(follower => follower.Percent > leader.Percent && members.IsVoter(follower.Server))
            .OrderBy(follower => follower.Percent).Prepend(leader);
        return candidates.FirstOrDefault(candidate => HasMajorityUpTo(candidate.Percent), leader);

        bool HasMajorityUpTo(int percent) => members.HasMajority(voter => voter == leader.Server
            || followers.Any(follower => follower.Server == voter && follower.Percent <= percent));
    }
}

/// <summary>A server, and its <see cref="StorageBacklog.Percent"/>.</summary>
internal readonly record struct ServerBacklog(ServerId Server, int Percent);
