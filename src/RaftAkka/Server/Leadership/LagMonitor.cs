using RaftAkka.Protocol;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Leadership;

/// <summary>Tells the operator of followers that are silent, stuck or catching up.</summary>
/// <remarks>
/// Under load every follower lacks some entries. So a follower is timed in rounds: a round ends when it has
/// the entries that the leader had at the round's start. It lags if a round takes long.
/// </remarks>
internal sealed class LagMonitor(ServerContext server, Followers followers)
{
    private static readonly TimeSpan ReportAfter = TimeSpan.FromSeconds(5);

    // A longer silence does not count as lag, so that a server which returns has time to catch up.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(2);

    private readonly Dictionary<ServerId, Lag> _lags = [];
    private TimeSpan _lastBeat = server.Now;

    public IEnumerable<string> Problems => followers.All.ToArray().Select(ProblemOf).OfType<string>();

    /// <summary>Call with each heartbeat.</summary>
    public void Beat()
    {
        foreach (var follower in followers.All)
        {
            var lag = _lags.GetValueOrDefault(follower.Peer);
            var wasLagging = lag.IsLagging;
            if (follower.Match != lag.Match || lag.Round == TimeSpan.Zero)
                (lag.Match, lag.Advanced) = (follower.Match, _lastBeat);
            if (follower.Match >= lag.Goal)
            {
                lag.IsLagging &= lag.Round >= ReportAfter;
                (lag.Goal, lag.Round) = (server.State.Log.Last.Index, TimeSpan.Zero);
            }
            else if (server.Now - follower.LastHeard < SilenceMax)
            {
                lag.Round += server.Now - _lastBeat;
                lag.IsLagging |= lag.Round >= ReportAfter;
            }

            _lags[follower.Peer] = lag;
            if (lag.IsLagging != wasLagging) server.Events.LagChanged(follower.Peer, ProblemOf(follower));
        }

        _lastBeat = server.Now;
    }

    public bool IsLagging(PeerProgress follower) => _lags.GetValueOrDefault(follower.Peer).IsLagging;

    /// <summary>Whether a follower lags, and makes no progress.</summary>
    public bool IsStuck(PeerProgress follower) =>
        _lags.GetValueOrDefault(follower.Peer) is { IsLagging: true } lag
        && (follower.Install?.IsStuck(server.Now, ReportAfter) ?? server.Now - lag.Advanced >= ReportAfter)
        && !server.Parts.Peers.IsBusy(follower.Peer);

    private string? ProblemOf(PeerProgress follower)
    {
        var silence = server.Now - follower.LastHeard;
        if (silence >= ReportAfter) return ServerProblems.FollowerIsSilent(follower.Peer, silence);
        if (!IsLagging(follower)) return null;

        var lacks = server.State.Log.Last.Index.Value - follower.Match.Value;
        return IsStuck(follower)
            ? ServerProblems.FollowerIsStuck(follower.Peer, lacks, ReportAfter)
            : ServerProblems.FollowerIsBehind(follower.Peer, lacks, follower.Install?.Percent);
    }

    // Goal and Round are the end and the duration of the round; Advanced is the time when Match last changed.
    private record struct Lag(
        LogIndex Goal, TimeSpan Round, LogIndex Match, TimeSpan Advanced, bool IsLagging);
}
