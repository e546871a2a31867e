namespace RaftAkka.Protocol.Membership;

/// <summary>A server and its address.</summary>
/// <param name="Server">The server's id.</param>
/// <param name="Address">
/// The server's address, <c>host:port</c>, which is converted to the canonical form (see <see
/// cref="Addresses"/>).
/// </param>
public sealed record MemberAddress(ServerId Server, string Address)
{
    /// <summary>The server's address, <c>host:port</c>, in canonical form.</summary>
    public string Address { get; init => field = Addresses.Canonical(value); } = Addresses.Canonical(Address);

    /// <summary>
    /// The server's priority among the initial members of a new cluster, see <see cref="Member.Priority"/>.
    /// Not on the wire.
    /// </summary>
    public int Priority { get; init; }

    /// <summary>The server's role.</summary>
    public MemberRole Role { get; init; } = MemberRole.Voter;
}
