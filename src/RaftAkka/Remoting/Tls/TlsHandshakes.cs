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

    /// <summary>Whether a certificate identifies its owner. With a shared secret, it does not.</summary>
    public bool TellsIdentity => !settings.HasSecret;

    /// <summary>Warns if this process's certificate expires soon. Call it once a day.</summary>
    public void WarnOfExpiry() => credentials.WarnOfExpiry();

    /// <summary>What this process knows about why a server may have refused it.</summary>
    public string DescribeRefusal()
    {
        if (settings.Secrets is [var signing, ..])
            return $"It may not trust the secret with which this process signs ({signing.Fingerprint})";

        var current = credentials.Current;
        return current.Review.SuspicionAt(credentials.Now)?.TrimEnd('.')
            ?? $"It may have refused the certificate in {settings.Certificate}, from the issuer "
                + current.Own.TargetCertificate.Issuer;
    }

    /// <summary>Performs the handshake of an incoming connection.</summary>
    /// <exception cref="AuthenticationException">The handshake failed; the message says why.</exception>
    public Task<SslStream> AcceptAsync(Socket socket, CancellationToken timeout)
    {
        var current = credentials.Current;
        var options = ServerOptions(current);
        return AuthenticateAsync(socket, current, isDial: false, (stream, check) =>
        {
            options.RemoteCertificateValidationCallback = check;
            return stream.AuthenticateAsServerAsync(options, timeout);
        });
    }

    /// <summary>The options with which a web server performs the handshake of an incoming connection.</summary>
    /// <param name="onRefusal">Gets the reason if the other side's certificate is refused.</param>
    /// <param name="onAccepted">Gets that certificate otherwise.</param>
    public SslServerAuthenticationOptions ServerOptions(Action<string> onRefusal, Action<PeerCertificate> onAccepted)
    {
        var current = credentials.Current;
        var options = ServerOptions(current);
        options.ClientCertificateRequired = settings.AsksForCertificate;
        if (!settings.AsksForCertificate) return options;

        options.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
        {
            var refusal = RefusalOf(
                certificate as X509Certificate2, chain, errors & ~SslPolicyErrors.RemoteCertificateNameMismatch, current, isDial: false);
            if (refusal is not null) onRefusal(refusal);
            else onAccepted(new PeerCertificate(chain!, current, credentials));
            return refusal is null;
        };
        return options;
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
            CertificateChainPolicy = current.Authorities.Policy(),
            AllowRenegotiation = false,
            AllowTlsResume = false,
        };
        return AuthenticateAsync(socket, current, isDial: true, (stream, check) =>
        {
            options.RemoteCertificateValidationCallback = check;
            return stream.AuthenticateAsClientAsync(options, timeout);
        });
    }

    private static SslServerAuthenticationOptions ServerOptions(TlsCredentials current) => new()
    {
        ServerCertificateContext = current.Own,
        ClientCertificateRequired = true,
        EnabledSslProtocols = Protocols,
        CertificateChainPolicy = current.Authorities.Policy(),
        AllowRenegotiation = false,
        AllowTlsResume = false,
    };

    private async Task<SslStream> AuthenticateAsync(
        Socket socket, TlsCredentials current, bool isDial, Func<SslStream, RemoteCertificateValidationCallback, Task> shake)
    {
        string? refusal = null;
        var stream = new SocketTlsStream(socket);
        try
        {
            await shake(stream, (_, certificate, chain, errors) =>
            {
                if (!isDial || !ChecksHost) errors &= ~SslPolicyErrors.RemoteCertificateNameMismatch;
                refusal = RefusalOf(certificate as X509Certificate2, chain, errors, current, isDial);

                // No later recheck with a secret, because secrets are only read at startup.
                if (refusal is null && !settings.HasSecret) stream.Peer = new PeerCertificate(chain!, current, credentials);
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

    private string? RefusalOf(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, TlsCredentials current,
        bool isDial)
    {
        if (certificate is null || errors.HasFlag(SslPolicyErrors.RemoteCertificateNotAvailable)) return "it sent no certificate";

        var described = PeerCertificate.Describe(certificate);
        if (chain is null) return $"{described} is not trusted: it has no chain";

        var usage = isDial ? "serverAuth" : "clientAuth";
        if (errors.HasFlag(SslPolicyErrors.RemoteCertificateChainErrors)
            && current.Authorities.RefusalOf(chain, usage, credentials.Now) is { } refusal)
            return settings.HasSecret
                ? SecretCertificates.DescribeRefusal(certificate, settings.Secrets)
                : $"{described} is not trusted: {refusal}";

        if (chain.ChainElements.Any(element => current.Revoked.Contains(element.Certificate)))
            return $"{described} is revoked";
        return errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch)
            ? $"{described} does not name the host that this process connected to (raft.tls.check-host): "
                + CertificateHosts.Describe(certificate)
            : null;
    }

    // The cryptographic library's own messages do not name a cause.
    private string Explain(Exception e) => e.GetBaseException() switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionReset } or IOException =>
            "it closed the connection during the TLS handshake. Either it does not use TLS, or it refused this process's certificate; its "
            + "log says why",
        var cause => $"the TLS handshake failed ({cause.Message.TrimEnd('.')}). The other side may not use TLS. {DescribeRefusal()}",
    };
}
