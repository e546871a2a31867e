using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>
/// Mutual TLS handshakes. Both sides need a certificate from a trusted CA, and a server's certificate must name the server's
/// host.
/// </summary>
/// <remarks>
/// Sessions are never resumed: a resumed session lacks the intermediate CAs, so its chain cannot be checked.
/// </remarks>
internal sealed class TlsHandshakes(TlsSettings settings, TlsCredentialStore credentials)
{
    // On macOS, .NET cannot accept TLS 1.3.
    private static readonly SslProtocols Protocols = SslProtocols.Tls12 | (OperatingSystem.IsMacOS() ? 0 : SslProtocols.Tls13);

    /// <summary>Whether a server's certificate must name the server's host.</summary>
    public bool ChecksHost => settings.ChecksHost;

    /// <summary>Warns if this process's certificate expires soon. Call it once a day.</summary>
    public void WarnOfExpiry() => credentials.WarnOfExpiry();

    /// <summary>Performs the handshake of an incoming connection.</summary>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public Task<SslStream> AcceptAsync(Socket socket, CancellationToken timeout)
    {
        var current = credentials.Current;
        var options = new SslServerAuthenticationOptions
        {
            ServerCertificateContext = current.Own,
            ClientCertificateRequired = true,
            EnabledSslProtocols = Protocols,
            CertificateChainPolicy = PolicyOf(current),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        return AuthenticateAsync(socket, current, checksHost: false, (stream, check) =>
        {
            options.RemoteCertificateValidationCallback = check;
            return stream.AuthenticateAsServerAsync(options, timeout);
        });
    }

    /// <summary>Performs the handshake of an outgoing connection.</summary>
    /// <param name="socket">The connection.</param>
    /// <param name="host">The server's host.</param>
    /// <param name="timeout">Cancels the handshake.</param>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public Task<SslStream> ConnectAsync(Socket socket, string host, CancellationToken timeout)
    {
        var current = credentials.Current;
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = host,
            ClientCertificateContext = current.Own,
            EnabledSslProtocols = Protocols,
            CertificateChainPolicy = PolicyOf(current),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        return AuthenticateAsync(socket, current, settings.ChecksHost, (stream, check) =>
        {
            options.RemoteCertificateValidationCallback = check;
            return stream.AuthenticateAsClientAsync(options, timeout);
        });
    }

    private static async Task<SslStream> AuthenticateAsync(
        Socket socket, TlsCredentials current, bool checksHost, Func<SslStream, RemoteCertificateValidationCallback, Task> shake)
    {
        string? refusal = null;
        var stream = new SslStream(new ReadAheadStream(socket));
        try
        {
            await shake(stream, (_, certificate, chain, errors) =>
            {
                if (!checksHost) errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
                refusal = RefusalOf(certificate as X509Certificate2, chain, errors, current.Revoked);
                return refusal is null;
            }).ConfigureAwait(false);
            return stream;
        }
        catch (Exception e)
        {
            await stream.DisposeAsync().ConfigureAwait(false);
            if (refusal is not null) throw new AuthenticationException(refusal, e);
            if (e is AuthenticationException or IOException) throw new AuthenticationException(Explain(e), e);
            throw;
        }
    }

    private static X509ChainPolicy PolicyOf(TlsCredentials current)
    {
        // RefusalOf checks the revocation lists.
        var policy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        };
        policy.CustomTrustStore.AddRange(current.Authorities);
        return policy;
    }

    private static string? RefusalOf(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, RevocationList revoked)
    {
        if (certificate is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable)) return "it sent no certificate";

        var described = $"its certificate ({certificate.Subject}, serial number {certificate.SerialNumber})";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors))
        {
            var problems = chain?.ChainStatus.Select(status => status.StatusInformation.Trim().TrimEnd('.')).Distinct() ?? [];
            return $"{described} is not trusted: {string.Join("; ", problems)}";
        }

        if (chain?.ChainElements.Any(element => revoked.Contains(element.Certificate)) ?? revoked.Contains(certificate))
            return $"{described} is revoked";
        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? $"{described} does not name the host that this process connected to (raft.tls.check-host)"
            : null;
    }

    // The cryptographic library's own messages do not name a cause.
    private static string Explain(Exception e) => e.GetBaseException() switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionReset } or IOException =>
            "it closed the connection during the TLS handshake. Either it does not use TLS, or it refused this process's certificate; its "
            + "log says why",
        var cause => $"the TLS handshake failed ({cause.Message.TrimEnd('.')}). The other side may not use TLS",
    };
}
