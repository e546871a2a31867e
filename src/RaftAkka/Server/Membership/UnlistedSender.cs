using Akka.Actor;
using RaftAkka.Protocol.Membership;

namespace RaftAkka.Server.Membership;

/// <summary>
/// The latest server that has written to this empty one on behalf of a cluster. A cluster that has outgrown
/// the settings can only be found this way. Anyone can send such a message, so the sender is the last resort.
/// </summary>
internal sealed class UnlistedSender
{
    private string? _latest;

    /// <summary>The address to ask; null as long as the settings may suffice.</summary>
    public string? Asked { get; private set; }

    public void OnHeard(Address from)
    {
        var address = Addresses.Canonical($"{from.Host}:{from.Port}");
        if (Addresses.IsAddress(address)) _latest = address;
    }

    /// <summary>Call before a round of questions if no listed server has told of any members.</summary>
    public void AskUnlessAmong(IEnumerable<string> listed) =>
        Asked = _latest is not null && !listed.Contains(_latest) ? _latest : null;
}
