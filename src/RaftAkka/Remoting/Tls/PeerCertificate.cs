using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>The other side's certificate on one connection, with the CAs that validated it.</summary>
/// <param name="chain">The chain of the handshake.</param>
/// <param name="acceptedBy">The credentials of the handshake.</param>
/// <param name="store">Provides the reloaded credentials.</param>
internal sealed class PeerCertificate(X509Chain chain, TlsCredentials acceptedBy, TlsCredentialStore store)
{
    // Copies, because the handshake disposes of its certificates.
    private readonly byte[][] _path = [.. chain.ChainElements.Select(element => element.Certificate.RawData)];
    private TlsCredentials _acceptedBy = acceptedBy;
    private TlsCredentials? _distrustedBy;

    /// <summary>Describes the other side's certificate for messages.</summary>
    public static string Describe(X509Certificate2 certificate) =>
        $"its certificate ({certificate.Subject}, serial number {certificate.SerialNumber})";

    /// <summary>
    /// Passes the certificate and its CAs, in that order, to a check, and returns the check's refusal.
    /// </summary>
    public string? Judge(Func<IReadOnlyList<X509Certificate2>, string?> refusalOf)
    {
        var path = _path.Select(bytes => X509CertificateLoader.LoadCertificate(bytes)).ToList();
        try
        {
            return refusalOf(path);
        }
        finally
        {
            path.ForEach(one => one.Dispose());
        }
    }

    /// <summary>
    /// Why the reloaded files require closing the connection; null if it may stay open. Expiry dates are
    /// ignored, because an open connection keeps the old certificate even if the other side has renewed it.
    /// Call it periodically, on one thread at a time.
    /// </summary>
    public string? Recheck() => store.Current is var current && current == _acceptedBy
        ? null
        : Judge(path => RefusalBy(current, path));

    private string? RefusalBy(TlsCredentials current, IReadOnlyList<X509Certificate2> path)
    {
        if (path.Any(current.Revoked.Contains)) return $"{Describe(path[0])} is revoked";
        if (current.Authorities.Anchor(path))
        {
            _acceptedBy = current;
            return null;
        }

        // A file that is being written may be cut off between two CAs, so two consecutive checks must agree.
        var isLasting = current == _distrustedBy && store.IsUpToDate;
        _distrustedBy = current;
        return isLasting ? $"the CA of {Describe(path[0])} is no longer in raft.tls.authorities" : null;
    }
}
