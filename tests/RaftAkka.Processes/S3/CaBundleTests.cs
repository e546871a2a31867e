using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Processes.S3;

/// <summary>A bucket with a certificate that only the file in <c>AWS_CA_BUNDLE</c> vouches for.</summary>
[Needs(Need.RealTime | Need.Sockets | Need.Processes)]
public sealed class CaBundleTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly StallingServer _bucket = new(HttpStatusCode.OK) { Certificate = SelfSigned() };

    [SkippableFact]
    public async Task A_certificate_in_the_bundle_is_trusted()
    {
        File.WriteAllText(_folder["ca.pem"], _bucket.Certificate!.ExportCertificatePem());

        using var list = StartListing();

        Assert.StartsWith("GET /backups", await _bucket.FirstRequestAsync(), StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Another_certificate_is_refused()
    {
        File.WriteAllText(_folder["ca.pem"], SelfSigned().ExportCertificatePem());

        using var list = StartListing();

        Assert.Contains("SecureConnectionError", (await list.EndedAsync()).Error, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task A_missing_bundle_is_named()
    {
        using var list = StartListing();

        Assert.Contains("AWS_CA_BUNDLE", (await list.EndedAsync()).Error, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        _bucket.Dispose();
        _folder.Dispose();
    }

    private static X509Certificate2 SelfSigned()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=bucket", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
    }

    private ChildProcess StartListing() => LoopbackS3.StartTool(
        _bucket.Port,
        [
            .. LoopbackS3.Keys, $"AWS_ENDPOINT_URL=https://127.0.0.1:{_bucket.Port}", "AWS_MAX_ATTEMPTS=1",
            $"AWS_CA_BUNDLE={_folder["ca.pem"]}",
        ],
        "backups", "list", "s3://backups/shop");
}
