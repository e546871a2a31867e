using RaftAkka.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Closes the connections to servers that leave a <see cref="Survey"/> unanswered. Two servers that dial each
/// other can end up with connections that deliver nothing. <see cref="PeerLinks"/> closes those between
/// members, but there are no members before <c>raftakka init</c>.
/// </summary>
internal sealed class SilentAddresses(ServerContext server)
{
    private Dictionary<string, TimeSpan> _silentSince = [];

    /// <summary>Call before each round of questions, with the addresses that have no recent answer.</summary>
    public void OnRound(IEnumerable<string> silent)
    {
        var before = _silentSince;
        _silentSince = [];
        foreach (var address in silent)
        {
            var since = before.GetValueOrDefault(address, server.Now);
            if (server.Now - since < PeerLinks.LostAfter) _silentSince[address] = since;
            else server.Parts.Peers.Reconnect(address);
        }
    }
}
