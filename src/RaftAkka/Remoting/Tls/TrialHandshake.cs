using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>
/// Short keys, rare curves and old signatures work on some machines and not on others. So a certificate with
/// one of them makes a handshake with itself, in memory.
/// </summary>
internal static class TrialHandshake
{
    // Both sides run on the caller's thread, until they have ended or both wait.
    private static readonly PipeOptions Inline = new(
        readerScheduler: PipeScheduler.Inline, writerScheduler: PipeScheduler.Inline,
        pauseWriterThreshold: 0, useSynchronizationContext: false);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>Why this machine's TLS library refuses a certificate; null if it does not.</summary>
    public static string? FailureOf(SslStreamCertificateContext own)
    {
        if (IsCommon(own.TargetCertificate) && own.IntermediateCertificates.All(IsCommon)) return null;

        var (up, down) = (new Pipe(Inline), new Pipe(Inline));
        using var server = new SslStream(new PipeEnd(up.Reader.AsStream(), down.Writer.AsStream()));
        using var client = new SslStream(new PipeEnd(down.Reader.AsStream(), up.Writer.AsStream()));
        Task[] sides =
        [
            server.AuthenticateAsServerAsync(
                new SslServerAuthenticationOptions { ServerCertificateContext = own }),
            client.AuthenticateAsClientAsync(new SslClientAuthenticationOptions
            {
                TargetHost = "",
                CertificateChainPolicy = new TrustedAuthorities([]).Policy(),
                RemoteCertificateValidationCallback = (_, shown, _, _) => own.TargetCertificate.Equals(shown),
            }),
        ];
        Task.WaitAny(sides, Timeout);
        return sides.Select(side => side.Exception?.GetBaseException().GetBaseException().Message)
            .FirstOrDefault(failure => failure is not null)?.TrimEnd('.');
    }

    private static bool IsCommon(X509Certificate2 certificate)
    {
        using var rsa = certificate.GetRSAPublicKey();
        using var ecdsa = certificate.GetECDsaPublicKey();
        var curve = ecdsa?.ExportParameters(includePrivateParameters: false).Curve.Oid?.Value;
        return (rsa?.KeySize >= 2048 || curve is "1.2.840.10045.3.1.7" or "1.3.132.0.34")   // P-256, P-384.
            && certificate.SignatureAlgorithm.FriendlyName
                is "sha256RSA" or "sha384RSA" or "sha512RSA" or "sha256ECDSA" or "sha384ECDSA";
    }

    private sealed class PipeEnd(Stream input, Stream output) : Stream
    {
        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => Length; set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken) =>
            input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken) =>
            output.WriteAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public override int Read(byte[] buffer, int offset, int count) => input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) =>
            output.Write(buffer, offset, count);

        public override void Flush() => output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
