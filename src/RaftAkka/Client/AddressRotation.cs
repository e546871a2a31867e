using RaftAkka.Protocol.Membership;

namespace RaftAkka.Client;

/// <summary>The addresses that a request asks for the leader: first the named leader's, then all others in turn.</summary>
internal sealed class AddressRotation(IEnumerable<string> addresses)
{
    private readonly Queue<string> _addresses = new(addresses);
    private string? _leader;

    public int Count => _addresses.Count;

    public IEnumerable<string> All => _addresses;

    public string Next()
    {
        if (_leader is { } leader)
        {
            _leader = null;
            return leader;
        }

        var address = _addresses.Dequeue();
        _addresses.Enqueue(address);
        return address;
    }

    /// <summary>Adds the members that a server names, and remembers the leader for the next try.</summary>
    public void LearnFrom(ClusterView view)
    {
        foreach (var member in view.Members)
        {
            if (!_addresses.Contains(member.Address)) _addresses.Enqueue(member.Address);
            if (member.Server == view.Leader) _leader = member.Address;
        }
    }
}
