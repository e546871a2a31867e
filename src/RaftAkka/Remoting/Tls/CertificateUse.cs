using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>What a process needs its certificate for.</summary>
/// <param name="Dials">Whether it connects to servers.</param>
/// <param name="Accepts">Whether others connect to it.</param>
/// <param name="Host">The host that the others expect in the certificate, if it is known.</param>
internal sealed record CertificateUse(bool Dials, bool Accepts, string? Host = null)
{
    public static readonly CertificateUse Client = new(Dials: true, Accepts: false);

    public static readonly CertificateUse AddressForClients = new(Dials: false, Accepts: true);

    /// <summary>Whether the process is one of several servers.</summary>
    public bool IsPeer => Dials && Accepts;

    /// <summary>The use at a server's address in <c>members</c>. A single server dials nobody.</summary>
    public static CertificateUse OfServer(RaftNodeSettings settings, int members)
    {
        var own = settings.Members.FirstOrDefault(member => member.Server == settings.Server);
        if (settings.Servers.Count > 0) members = Math.Max(members, 2);   // It dials to find its cluster.
        var accepts = members > 1 || settings.ListenClients is null;
        return new(
            members > 1, accepts,
            accepts && own is not null ? Addresses.HostOf(own.Address).Trim('[', ']') : null);
    }
}
