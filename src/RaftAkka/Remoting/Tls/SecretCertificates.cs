using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>
/// The certificates that a process makes from its secrets, in memory. The authority's certificate is never
/// sent: each process signs its own copy, and all copies have the same name and key.
/// </summary>
internal static class SecretCertificates
{
    private const string AuthorityPrefix = "CN=RaftAkka secret ";
    private const string OwnName = "CN=RaftAkka process";
    private const int SerialBytes = 16;

    // Each holder can sign a new certificate at any time, so an end would protect nothing. With these dates,
    // no clock can keep a process out. RFC 5280 §4.1.2.5 reserves the second one for "no end".
    private static readonly DateTimeOffset Start = DateTimeOffset.UnixEpoch;
    private static readonly DateTimeOffset End = new(9999, 12, 31, 23, 59, 59, TimeSpan.Zero);

    /// <summary>The self-signed certificate of a secret's authority, without its private key.</summary>
    public static X509Certificate2 AuthorityOf(ClusterSecret secret)
    {
        using var key = secret.CreateAuthorityKey();
        return Sign(secret, key, new(NameOf(secret), key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
            {
                X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0),
                new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign, critical: true),
                new X509SubjectKeyIdentifierExtension(secret.KeyId, critical: false),
            },
        });
    }

    /// <summary>A certificate for a server and a client, with a new, random key.</summary>
    public static X509Certificate2 Issue(ClusterSecret secret)
    {
        using var authority = secret.CreateAuthorityKey();
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var certificate = Sign(secret, authority, new(OwnName, key, HashAlgorithmName.SHA256)
        {
            CertificateExtensions =
            {
                X509BasicConstraintsExtension.CreateForEndEntity(critical: true),
                new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true),
                new X509EnhancedKeyUsageExtension(
                    [new Oid("1.3.6.1.5.5.7.3.1"), new Oid("1.3.6.1.5.5.7.3.2")], critical: false),
                X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(secret.KeyId),
            },
        });
        return OwnCertificate.WithUsableKey(certificate.CopyWithPrivateKey(key));
    }

    /// <summary>
    /// Explains a refusal. The issuer's name is only what the other side claims, so it decides nothing.
    /// </summary>
    /// <param name="refused">A certificate whose chain is not trusted.</param>
    /// <param name="trusted">This process's secrets.</param>
    public static string DescribeRefusal(X509Certificate2 refused, IReadOnlyList<ClusterSecret> trusted)
    {
        var own = string.Join(" and ", trusted.Select(secret => secret.Fingerprint));
        var isOfAnother = refused.Issuer.StartsWith(AuthorityPrefix, StringComparison.Ordinal)
            && !trusted.Any(secret => NameOf(secret) == refused.Issuer);
        return isOfAnother
            ? "it has another secret. Its secret has the fingerprint "
                + $"{refused.Issuer[AuthorityPrefix.Length..]}, and this process trusts only {own}. Give "
                + "both the same secret"
            : $"its certificate ({refused.Subject}, from the issuer {refused.Issuer}) is not signed with a "
                + $"secret of this process, which trusts only {own}. Give both the same secret";
    }

    private static string NameOf(ClusterSecret secret) => AuthorityPrefix + secret.Fingerprint;

    private static X509Certificate2 Sign(ClusterSecret secret, ECDsa authority, CertificateRequest request) =>
        request.Create(
            new X500DistinguishedName(NameOf(secret)), X509SignatureGenerator.CreateForECDsa(authority),
            Start, End,
            RandomNumberGenerator.GetBytes(SerialBytes));
}
