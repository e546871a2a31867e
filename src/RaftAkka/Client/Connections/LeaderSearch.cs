using System.Diagnostics.CodeAnalysis;
using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Messages.Clients;

namespace RaftAkka.Client.Connections;

/// <summary>One search for the leader: asks every server at once, and follows the view of the latest term.</summary>
/// <param name="context">The objects that the client's parts share.</param>
/// <param name="pace">Determines the pauses between the rounds.</param>
/// <param name="suspect">The leader that just failed; null if there was none.</param>
internal sealed class LeaderSearch(ClientContext context, SearchPace pace, ServerId? suspect)
{
    private const int RoundsWithMembersOnly = 3;
    private const int RoundsWithoutSuspect = 2;

    private readonly Term _suspectTerm = context.Map.LeaderTerm;
    private readonly Dictionary<ServerId, Connection> _accepted = [];
    private readonly Dictionary<ServerId, string> _refusals = [];   // Permanent ones.
    private TimeSpan _since = context.Now;
    private int _rounds;
    private (ServerId Leader, Term Term)? _probed;

    /// <summary>When to ask every server (again).</summary>
    public TimeSpan NextRound { get; private set; }

    public void Begin()
    {
        pace.OnSearch();
        if (context.Map.Leader is { } leader && leader != suspect && TryProbe(leader))
            NextRound = context.Now + pace.DelayOfProbe();   // It may be down by now: the search does not wait for it alone.
        else if (pace.StartsAtOnce)
            AskEveryServer();
        else
            NextRound = context.Now + pace.DelayOfSearch();
    }

    public void AskEveryServer()
    {
        var now = context.Now;
        if (now - _since >= context.Settings.ServerTimeout)
        {
            _since = now;
            _probed = null;
            context.Map.ForgetLeader();
        }

        _rounds++;
        NextRound = now + pace.OnRound();

        // A server that has answered reports a new leader unasked: a thousand clients that ask in every round would put
        // 15,000 questions a second to the servers that have to elect one. The client asks it again once in a while,
        // because its report may be lost.
        var fresh = _accepted.Values.Where(connection => connection.IsFresh).ToArray();
        foreach (var address in _rounds > RoundsWithMembersOnly ? context.Map.AllAddresses : context.Map.Addresses)
            if (!fresh.Any(connection => connection.AnsweredFrom(context.Aliases.Resolve(address)))) context.Connect(address);
    }

    /// <summary>Starts a round now, unless the next one is due soon.</summary>
    public bool TryExpedite()
    {
        if (NextRound - context.Now <= Backoff.Max) return false;

        pace.Reset();
        AskEveryServer();
        return true;
    }

    /// <summary>Call when a server has accepted the client, whether it leads or not.</summary>
    public void OnAccepted(Connection connection) => _accepted[connection.Server] = connection;

    /// <summary>Call when a connection has broken. The next round asks that server again.</summary>
    public void OnDisconnected(Address remote)
    {
        foreach (var connection in _accepted.Values.ToArray())
            if (connection.IsAt(remote)) _accepted.Remove(connection.Server);
    }

    /// <summary>Call when a server refuses the client permanently.</summary>
    /// <returns>Whether all servers refuse it, so that no leader can be found. The count then starts over.</returns>
    public bool IsRefusedByAll(ClientRefused refused)
    {
        _refusals[refused.Server] = refused.Reason;
        if (_refusals.Count < context.Map.Addresses.Count()) return false;

        _refusals.Clear();
        return true;
    }

    /// <summary>Finds the connection to the known leader. If there is none yet, asks that leader to accept the client.</summary>
    public bool TryFindLeader([NotNullWhen(true)] out Connection? connection)
    {
        connection = null;
        if (context.Map.Leader is not { } leader || IsSuspect(leader)) return false;
        if (_accepted.TryGetValue(leader, out connection)) return true;

        TryProbe(leader);
        return false;
    }

    // The leader that just failed is ignored in the same term, so that the client asks the others first. But its failure
    // may have been short, or it may be the only server, so it is accepted again after two rounds.
    private bool IsSuspect(ServerId leader) =>
        leader == suspect && context.Map.LeaderTerm <= _suspectTerm && _rounds < RoundsWithoutSuspect;

    // Out of turn, and only once for each term of a leader.
    private bool TryProbe(ServerId leader)
    {
        if (_probed == (leader, context.Map.LeaderTerm)) return false;
        if (context.Map.AddressOf(leader) is not { } address) return false;

        _probed = (leader, context.Map.LeaderTerm);
        context.Connect(address);
        return true;
    }
}
