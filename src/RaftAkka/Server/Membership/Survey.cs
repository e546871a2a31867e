using Akka.Actor;
using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;
using RaftAkka.Protocol.Messages.Peers;
using RaftAkka.Protocol.Rules;
using RaftAkka.Server.State;

namespace RaftAkka.Server.Membership;

/// <summary>
/// Asks all servers that can be found how the cluster stands, and keeps their latest answers.
/// </summary>
internal sealed class Survey(ServerContext server, Members members, TrustedPeers trusted)
{
    // On a slow link, an answer may take several rounds.
    private const int RoundsOfAnswer = 5;

    private readonly Dictionary<string, (JoinAnswer Answer, TimeSpan At)> _answers = [];
    private readonly UnlistedSender _unlisted = new();
    private readonly SilentAddresses _silent = new(server);
    private Task<IReadOnlyList<string>>? _discovery;
    // The one with the newest members, which may name servers that discovery lacks.
    private JoinAnswer? _latest;
    private TimeSpan _nextRound;

    /// <summary>
    /// The other servers' addresses that discovery has found; null before its first result.
    /// </summary>
    public IReadOnlyList<string>? Discovered { get; private set; }

    /// <summary>Whether a server has told of a cluster. Then this one never helps to found another.</summary>
    public bool HasSeenCluster { get; private set; }

    /// <summary>The address and the answer of the leader of the latest term; null if none answers.</summary>
    public (string Address, JoinAnswer Answer)? Leader => _answers.Keys.Order(StringComparer.Ordinal)
        .Where(address => AnswerOf(address)?.Standing == Standing.Leads)
        .Select(address => ((string, JoinAnswer)?)(address, _answers[address].Answer))
        .MaxBy(leader => leader!.Value.Item2.Header.Term);

    /// <summary>The server that is asked because it has written to this one; null if there is none.</summary>
    public string? Unlisted => _unlisted.Asked;

    public IEnumerable<string> Unanswered => (Discovered ?? []).Where(address => AnswerOf(address) is null);

    private TimeSpan Round => 2 * server.Settings.ElectionTimeoutMax;

    private IEnumerable<string> Listed => (Discovered ?? [])
        .Concat(members.ForOthers?.Servers.Select(member => member.Address) ?? [])
        .Concat(_latest?.Members.Servers.Select(member => member.Address) ?? []);

    private IEnumerable<string> Addresses => Listed.Concat(_unlisted.Asked is { } sender ? [sender] : [])
        .Where(address => address != server.Settings.OwnAddress).Distinct();

    /// <summary>Call with the sender of each message that has a founding id.</summary>
    public void OnHeardOfCluster(Address from)
    {
        // A stranger must not get a server to set its data aside.
        if (server.Parts.Start.Damage is null && members.Index == LogIndex.Zero) _unlisted.OnHeard(from);
    }

    /// <summary>The recent answer from an address; null if there is none.</summary>
    public JoinAnswer? AnswerOf(string address) =>
        _answers.TryGetValue(address, out var last) && server.Now - last.At < RoundsOfAnswer * Round
            ? last.Answer
            : null;

    /// <summary>Asks all servers, unless that has just happened.</summary>
    public void AskIfDue()
    {
        if (server.Now < _nextRound) return;

        // A server whose settings list others belongs with those. Another environment's cluster may write
        // to it only because a dead member once had its address.
        if (_latest is null && Discovered is []) _unlisted.AskUnlessAmong(Listed);

        _discovery ??= server.Parts.Start.Discover!();
        if (_discovery.IsCompleted)
        {
            // Reading the exception marks it as observed.
            Discovered = _discovery.Exception is null && !_discovery.IsCanceled
                ? [.. _discovery.Result.Where(address => address != server.Settings.OwnAddress).Distinct()]
                : null;
            _discovery = null;
        }

        _nextRound = server.Now + Round;
        foreach (var gone in _answers.Keys.Except(Addresses).ToArray()) _answers.Remove(gone);
        if (!HasSeenCluster && server.Settings.Servers.Count > 0) _silent.OnRound(Unanswered);
        foreach (var address in Addresses) Ask(address, request: null);
    }

    public void Ask(string address, JoinRequest? request)
    {
        var ask = new AskToJoin(server.Header, server.Settings.OwnAddress!, request)
        {
            IsPrompted = !Listed.Contains(address),
        };
        server.Parts.Peers.TellAt(address, ask, server.Self);
    }

    /// <returns>Whether the answer comes from a server that was asked.</returns>
    public bool TryAdd(JoinAnswer answer, IActorRef from)
    {
        if (Addresses.FirstOrDefault(asked => server.Parts.Peers.IsAt(asked, from)) is not { } address)
            return false;

        // A cluster only writes to its members.
        if (answer.Seat is null && !Listed.Contains(address)) return false;

        _answers[address] = (answer, server.Now);
        HasSeenCluster |= FoundingRule.ShowsCluster(answer);
        if (answer.MembersIndex > (_latest?.MembersIndex ?? members.KnownIndex)) _latest = answer;
        return true;
    }

    /// <summary>
    /// Lets clients find the cluster through this server, and a member accept the leader's entries.
    /// </summary>
    public void Learn(JoinAnswer answer, bool isMember)
    {
        if (answer.MembersIndex <= members.KnownIndex) return;

        if (isMember)
            trusted.Vouch(
                new ConfigurationReply(answer.Header, answer.MembersIndex, answer.Members), server.Now);
        if (answer.Standing == Standing.Leads && answer.MembersIndex > server.View.Current.MembersIndex)
            members.Publish(answer.Members, answer.MembersIndex);
    }

    /// <summary>The members with the highest index in any answer, if the own log has none as new.</summary>
    public (Configuration Members, LogIndex Index)? LatestMembers =>
        _latest is { } latest && latest.MembersIndex > members.KnownIndex
            ? (latest.Members, latest.MembersIndex)
            : null;
}
