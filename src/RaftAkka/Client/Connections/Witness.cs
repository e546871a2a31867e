using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client.Connections;

/// <summary>
/// A follower that may witness the client's reads. After a failure, the client asks it again only once it has
/// accepted a new connection, so no read waits for a server that is down or unreachable.
/// </summary>
/// <param name="context">The objects that the client's parts share.</param>
/// <param name="member">The follower, at the address that the leader has reported.</param>
internal sealed class Witness(ClientContext context, MemberAddress member)
{
    private const int DoublingsMax = 5;

    private TimeSpan _nextConnect;
    private bool _isConnecting;
    private TimeSpan? _awaitedSince;   // When the oldest unanswered question was sent.
    private int _attempts;   // Connection attempts since its last timely reply.

    public MemberAddress Member => member;

    /// <summary>Null unless the follower may be asked.</summary>
    public Connection? Connection { get; private set; }

    /// <summary>Whether the follower has stopped replying, or may have ended an idle session.</summary>
    public bool IsStale => Connection is { } connection
        && (connection.IsIdle || context.Now - _awaitedSince >= context.Settings.ServerTimeout);

    public void ConnectIfDue()
    {
        if (Connection is not null || context.Now < _nextConnect) return;

        _isConnecting = true;
        PostponeConnect();
        _attempts++;
        context.Connect(member.Address);
    }

    /// <summary>Accepts a server's connection, if this object has requested it.</summary>
    public void Accept(Connection server)
    {
        // A clone of the follower's directory has the same server id and disk id, and may never learn of a
        // later term. Only its address differs, so check the address, as servers do.
        if (!_isConnecting || server.Server != member.Server
            || !server.SupportsWitnesses || !server.MayBeAt(member.Address)) return;

        (Connection, _isConnecting, _awaitedSince) = (server, false, null);
    }

    public void Ask(AskTerm question)
    {
        _awaitedSince ??= context.Now;
        Connection!.Tell(question);
    }

    /// <param name="isInTime">Whether a read was still waiting for the reply.</param>
    public void OnReplied(bool isInTime)
    {
        _awaitedSince = null;
        if (isInTime) _attempts = 0;
    }

    public void Drop()
    {
        Connection = null;
        PostponeConnect();
    }

    private void PostponeConnect() => _nextConnect =
        context.Now + (context.Settings.WitnessInterval * (1 << Math.Min(_attempts, DoublingsMax)));
}
