using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Finds out whether an unknown sender is a member. This server may have been down while members changed or
/// moved. It asks the servers that it trusts, because the sender's own claim proves nothing.
/// </summary>
internal sealed class MemberInquiry(ServerContext server, Members members, TrustedPeers trusted)
{
    private TimeSpan _nextAsk = TimeSpan.MinValue;   // Until then, answers to the last request count.

    public void AskIfDue()
    {
        // A leader already knows the members.
        if (server.View.Current.Leader == server.Id || server.Now < _nextAsk) return;

        _nextAsk = server.Now + server.Settings.ElectionTimeoutMin;
        foreach (var peer in trusted.All)
            server.Tell(peer, new AskConfiguration(server.Header, members.KnownIndex));
    }

    // A removed server may also ask and answer, because its last configuration may help the other one.
    public void OnAsk(AskConfiguration ask)
    {
        if (members.Index <= ask.Index || members.Current.IsEmpty) return;

        var known = members.Current.WithRemovedAtMost(0);
        server.Tell(ask.Header.Sender, new ConfigurationReply(server.Header, members.Index, known));
    }

    public void OnReply(ConfigurationReply reply)
    {
        if (server.Now < _nextAsk && reply.Index > members.KnownIndex && trusted.Vouch(reply, server.Now))
            server.Events.LearnsOfPeers(reply);
    }
}
