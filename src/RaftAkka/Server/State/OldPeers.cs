using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Telemetry;

namespace RaftAkka.Server.State;

/// <summary>
/// Logs one warning for each peer whose messages prove a release before 0.8.0. Releases from 0.4.0 on send
/// the same release level, so only a journal's feature level tells them apart.
/// </summary>
internal sealed class OldPeers(ServerParts parts, ServerEvents events)
{
    private readonly HashSet<ServerId> _logged = [];

    public void OnFollower(ServerId follower, AppendAccepted report)
    {
        // A follower reports the feature level 0 until its state machine exists.
        if (report.Release < ReleaseLevel.V080
            || (report.FeatureLevel > 0 && report.FeatureLevel < parts.Journal?.FeatureLevelMin))
            Warn(follower, "runs");
    }

    public void OnLeader(ServerId leader, AppendEntries append)
    {
        if (append.SharedRelease < ReleaseLevel.V080) Warn(leader, "or one of its followers runs");
    }

    private void Warn(ServerId peer, string runs)
    {
        if (!_logged.Add(peer)) return;

        events.Warn(
            LogId.PeerTooOld,
            $"{peer} {runs} a release before 0.8.0, beside which requests can fail. {OldReleases.Advice}");
    }
}
