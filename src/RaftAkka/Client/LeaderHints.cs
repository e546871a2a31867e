using RaftAkka.Client.Connections;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Wire;

namespace RaftAkka.Client;

/// <summary>What the servers' answers tell one request about the addresses and the leader.</summary>
internal sealed class LeaderHints(IEnumerable<string> addresses)
{
    private readonly List<string> _addresses = [.. addresses];
    private ClusterView? _view;

    public IReadOnlyList<string> Addresses => _addresses;

    /// <summary>The leader that the last answer has named; null if it has named none.</summary>
    public MemberAddress? Leader => _view?.Members.FirstOrDefault(member => member.Server == _view.Leader);

    public void LearnFrom(ClusterView view)
    {
        _view = view;
        _addresses.AddRange([.. view.Members.Select(member => member.Address).Except(_addresses)]);
    }

    /// <summary>What is known about why no leader has answered.</summary>
    public string Explain(DialFailures dials, RaftClientSettings settings)
    {
        var answers = Leader is { } leader ? LastError.LeaderIsSilent(leader.Server)
            : _view is not null ? "the servers that answer know no leader"
            : _addresses.Find(dials.HasAccepted) is { } address ? LastError.NoServerAt(address, settings)
            : "no server answered";
        return dials.Describe(_addresses) is { } failures ? $"{answers}; {failures}" : answers;
    }
}
