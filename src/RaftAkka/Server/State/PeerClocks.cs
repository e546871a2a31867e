using System.Collections.Concurrent;
using RaftAkka.Protocol;

namespace RaftAkka.Server.State;

/// <summary>
/// How far the followers' clocks are ahead of the leader's, for a gauge. Any of them may lead next, and then
/// dates the backups. A slow answer makes a clock seem behind. Any thread may read it.
/// </summary>
internal sealed class PeerClocks
{
    private readonly ConcurrentDictionary<ServerId, long> _seconds = new();

    public void OnHeard(ServerId peer, TimeSpan offset) =>
        _seconds[peer] = (long)Math.Round(offset.TotalSeconds);

    /// <summary>The offsets of those peers that have told their time, by their names in metrics.</summary>
    public IEnumerable<(string Peer, long Seconds)> Of(IEnumerable<ServerId> peers) => peers
        .Where(_seconds.ContainsKey).Select(peer => (peer.WithoutGeneration().Value, _seconds[peer]))
        .DistinctBy(offset => offset.Value);
}
