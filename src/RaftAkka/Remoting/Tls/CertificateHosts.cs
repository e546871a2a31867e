using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>The host names and IP addresses among a certificate's subject alternative names.</summary>
internal static class CertificateHosts
{
    private const int ShownMax = 8;

    public static bool Include(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) is UriHostNameType.Dns or UriHostNameType.IPv4 or UriHostNameType.IPv6
        && certificate.MatchesHostname(host, allowCommonName: false);

    public static string Describe(X509Certificate2 certificate)
    {
        var hosts = certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(all => all.EnumerateDnsNames()
                .Concat(all.EnumerateIPAddresses().Select(ip => $"{ip}")))
            .ToList();
        return hosts.Count == 0
            ? "it has no host among its subject alternative names"
            : $"it names {string.Join(", ", hosts.Take(ShownMax))}{(hosts.Count > ShownMax ? ", …" : "")}";
    }
}
