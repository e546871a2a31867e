using RaftAkka.Protocol;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Client.Connections;

/// <summary>A client's knowledge of the cluster: the members, their addresses, and the latest leader.</summary>
internal sealed class ClusterMap(IReadOnlyList<string> seeds)
{
    // Twice the maximum number of members. The most recently named addresses remain.
    private const int AddressesMax = 2 * Configuration.MembersMax;

    private readonly Dictionary<ServerId, string> _addresses = [];
    private readonly LinkedList<string> _named = new();   // Every address that a view named, the latest first.
    private Term _membersTerm;
    private LogIndex _membersIndex;

    /// <summary>The members in the view of the latest term; empty before the first view.</summary>
    public IReadOnlyList<MemberAddress> Members { get; private set; } = [];

    /// <summary>The latest known leader; null if none is known.</summary>
    public ServerId? Leader { get; private set; }

    /// <summary>The term of the latest known leader, present or past.</summary>
    public Term LeaderTerm { get; private set; }

    /// <summary>The addresses to ask for a leader: the members', or the seeds until members are known.</summary>
    public IEnumerable<string> Addresses =>
        Members.Count > 0 ? Members.Select(member => member.Address) : seeds;

    /// <summary>
    /// The addresses to ask if the members do not name a leader: the members', the seeds, and those in earlier views. A
    /// wiped or removed server names members that no longer exist, and its view may be the only one that arrived.
    /// </summary>
    public IEnumerable<string> AllAddresses =>
        Addresses.Union(seeds, StringComparer.Ordinal).Union(_named, StringComparer.Ordinal);

    /// <summary>All addresses, for a request that asks one at a time: the leader's, then the voters', then the rest.</summary>
    public IEnumerable<string> LeaderFirst => Members
        .OrderBy(member => (member.Server != Leader, member.Role != MemberRole.Voter))
        .Select(member => member.Address)
        .Union(AllAddresses, StringComparer.Ordinal);

    public string? AddressOf(ServerId server) => _addresses.GetValueOrDefault(server);

    /// <summary>Adds a server's view of the cluster. Of two leaders, the one with the later term leads (§5.1).</summary>
    /// <param name="view">The view.</param>
    /// <param name="from">The server whose view it is, if known: a server knows best that it does not lead.</param>
    /// <returns>Whether the view names a leader that the client did not know.</returns>
    public bool Learn(ClusterView view, ServerId? from)
    {
        LearnMembers(view, from);

        if (view.Leader is { } leader)
        {
            // A leader that has denied its leadership does not lead that term again, whatever other servers still say. But
            // its denial may have been sent before its election: its own claim counts.
            var claimsItself = view.Term == LeaderTerm && Leader is null && leader == from;

            // No term of one cluster has two leaders. So a leader that names another leader of its own term belongs to a
            // new cluster under the same name. So may a leader that is back in an earlier term: it no longer leads the old
            // one.
            var namesAnother = from is not null && from == Leader && leader != from;
            if (view.Term < LeaderTerm && namesAnother) Leader = null;
            if (view.Term <= LeaderTerm && !claimsItself && !(view.Term == LeaderTerm && namesAnother)) return false;

            (Leader, LeaderTerm) = (leader, view.Term);
            return true;
        }

        // In an earlier term, too: either the view is late, and the leader's own next one corrects this, or the server now
        // belongs to a new cluster under the same name.
        if (from is not null && from == Leader) Leader = null;
        return false;
    }

    /// <summary>
    /// Forgets the leader after a long search. The next view counts, whatever its term: a new cluster under the same name
    /// starts with low terms.
    /// </summary>
    public void ForgetLeader() =>
        (Leader, LeaderTerm, _membersTerm, _membersIndex) = (null, Term.Zero, Term.Zero, LogIndex.Zero);

    // A server that lags hears of the latest term like the others, but names members that were removed since. A leader's
    // view counts in any case: an earlier leader may have named members of a change that was never committed.
    private void LearnMembers(ClusterView view, ServerId? from)
    {
        if (view.Members.Count == 0 || view.Term < _membersTerm) return;
        if (view.MembersIndex < _membersIndex && (from is null || from != view.Leader)) return;

        (_membersTerm, _membersIndex) = (view.Term, view.MembersIndex);
        if (ReferenceEquals(view.Members, Members)) return;

        Members = view.Members;
        _addresses.Clear();
        foreach (var member in view.Members)
        {
            _addresses[member.Server] = member.Address;
            _named.Remove(member.Address);
            _named.AddFirst(member.Address);
        }

        while (_named.Count > AddressesMax) _named.RemoveLast();
    }
}
