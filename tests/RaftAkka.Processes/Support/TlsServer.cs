using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Processes.Support;

/// <summary>A cluster of one server with TLS, and a client that may read and write.</summary>
public sealed class TlsServer : IAsyncLifetime, IDisposable
{
    private const string Client = "app";

    private readonly TempFolder _folder = new();
    private readonly CertificateDirectory _certificates;
    private readonly OneServer _server;
    private ChildProcess? _node;

    public TlsServer()
    {
        _certificates = new CertificateDirectory(_folder.Path, TimeProvider.System);
        Write("ca", CertificateMaker.Authority("tests", DateTimeOffset.UtcNow.AddDays(-5), TimeSpan.FromDays(10)));
        _certificates.Issue("n1", ["127.0.0.1"], TimeSpan.FromDays(1));
        _certificates.Issue(Client, [], TimeSpan.FromDays(1));
        Certificate = CertificateOf(Client);
        IssueBadCertificates();
        _server = new OneServer(more: $$"""
            tls.revoked = {{HoconPath.Quoted(_folder["revoked.crl"])}}
            tls { {{Tls("n1")}}, access = [{ names = ["CN={{Client}}"], roles = [read, write] }] }
            """);

        // Hundreds of handshakes are made by the tests' process, which shares its cores with other clusters.
        File.AppendAllText(
            _server.NodeFile, "\nakka.remote.dot-netty.tcp { handshake-timeout = 6 s, connection-timeout = 7 s }\n");
        File.AppendAllText(_server.ClientFile, $"\nraft.tls {{ {Tls(Client)} }}\n");
    }

    /// <summary>The client's certificate.</summary>
    public X509Certificate2 Certificate { get; }

    public int Port => _server.Port;

    public string ClientFile => _server.ClientFile;

    internal ChildProcess Node => _node!;

    /// <summary>The client's certificate or a bad one: foreign, expired, revoked, or elsewhere (for another host).</summary>
    public X509Certificate2 CertificateOf(string name) =>
        X509Certificate2.CreateFromPemFile(_certificates.CertificateOf(name), _certificates.KeyOf(name));

    public async Task InitializeAsync() => _node = await _server.StartAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        _node?.Dispose();
        _server.Dispose();
        Certificate.Dispose();
        _folder.Dispose();
    }

    private void IssueBadCertificates()
    {
        var (now, day) = (DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        var own = new CertificatePem(File.ReadAllText(_certificates.CertificateOf("ca")), File.ReadAllText(_certificates.KeyOf("ca")));
        Write("foreign", CertificateMaker.Issue(CertificateMaker.Authority("others", now, day), "foreign", [], now, day));
        Write("expired", CertificateMaker.Issue(own, "expired", [], now - 2 * day, day));
        _certificates.Issue("elsewhere", ["n2.example.com"], day);
        _certificates.Issue("revoked", [], day);

        using X509Certificate2 issuer = CertificateOf("ca"), revoked = CertificateOf("revoked");
        var list = new CertificateRevocationListBuilder();
        list.AddEntry(revoked);
        var encoded = list.Build(issuer, 1, now + day, HashAlgorithmName.SHA256);
        File.WriteAllText(_folder["revoked.crl"], PemEncoding.WriteString("X509 CRL", encoded));
    }

    private void Write(string name, CertificatePem made)
    {
        File.WriteAllText(_certificates.CertificateOf(name), made.Certificate);
        File.WriteAllText(_certificates.KeyOf(name), made.Key);
    }

    private string Tls(string name) =>
        $$"""enabled = on, certificate = {{HoconPath.Quoted(_certificates.CertificateOf(name))}}, """
        + $$"""key = {{HoconPath.Quoted(_certificates.KeyOf(name))}}, """
        + $$"""authorities = {{HoconPath.Quoted(_certificates.CertificateOf("ca"))}} """;
}
