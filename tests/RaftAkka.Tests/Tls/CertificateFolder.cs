using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;
using RaftAkka.Tool.Certificates;

namespace RaftAkka.Tests.Tls;

/// <summary>Certificates of an authority of their own, as files.</summary>
internal sealed class CertificateFolder : IDisposable
{
    public static readonly TimeSpan Year = TimeSpan.FromDays(365);
    public static readonly TimeSpan ListValidity = TimeSpan.FromDays(7);

    private readonly TempFolder _folder = new();
    private readonly DateTimeOffset _now;
    private readonly CertificatePem _authority;

    /// <param name="now">The time at which all of it is issued; by default now.</param>
    public CertificateFolder(DateTimeOffset? now = null)
    {
        _now = now ?? DateTimeOffset.UtcNow;
        _authority = CertificateMaker.Authority("tests", _now - Year, 2 * Year);
        File.WriteAllText(this["ca.pem"], _authority.Certificate);
        File.WriteAllText(this["revoked.pem"], List([]));
    }

    public string this[string name] => Path.Combine(_folder.Path, name);

    /// <summary>Issues a certificate, with its key in the same file.</summary>
    public string Issue(string name, string[] hosts, DateTimeOffset? at = null, TimeSpan? validity = null)
    {
        var made = CertificateMaker.Issue(_authority, name, hosts, at ?? _now, validity ?? Year);
        File.WriteAllText(this[name + ".pem"], made.Certificate + "\n" + made.Key);
        return this[name + ".pem"];
    }

    /// <summary>Issues a certificate of an intermediate CA, and adds the root CA to the trusted ones.</summary>
    public void IssueByIntermediate(string name, string[] hosts)
    {
        using var rootKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var root = RequestOfAuthority("root", rootKey).CreateSelfSigned(_now - Year, _now + Year);
        using var intermediate = RequestOfAuthority("intermediate", key).Create(root, _now - Year, _now + Year, [1]);
        var authority = new CertificatePem(intermediate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
        var made = CertificateMaker.Issue(authority, name, hosts, _now, Year);
        File.WriteAllText(this[name + ".pem"], $"{made.Certificate}\n{authority.Certificate}\n{made.Key}");
        File.AppendAllText(this["ca.pem"], $"\n{root.ExportCertificatePem()}");
    }

    public void Revoke(params string[] names) => File.WriteAllText(this["revoked.pem"], List(names));

    /// <summary>The section <c>raft.tls</c> of a process with this certificate.</summary>
    public string Settings(string name, CertificateFolder? trusts = null) =>
        $$"""
        raft.tls {
          enabled = on
          certificate = "{{name}}.pem"
          authorities = ["{{(trusts ?? this)["ca.pem"]}}"]
          revoked = "revoked.pem"
          directory = {{HoconPath.Quoted(_folder.Path)}}
        }
        """;

    public void Dispose() => _folder.Dispose();

    private static CertificateRequest RequestOfAuthority(string name, ECDsa key)
    {
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, critical: true));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        return request;
    }

    private string List(string[] names)
    {
        using var issuer = X509Certificate2.CreateFromPem(_authority.Certificate, _authority.Key);
        var list = new CertificateRevocationListBuilder();
        foreach (var name in names)
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(this[name + ".pem"]));
            list.AddEntry(certificate);
        }

        var encoded = list.Build(issuer, 1, _now + ListValidity, HashAlgorithmName.SHA256, thisUpdate: _now);
        return PemEncoding.WriteString("X509 CRL", encoded);
    }
}
