using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using RaftAkka.Testing;
using RaftAkka.Testing.Disks;

namespace RaftAkka.Tests.Tls;

/// <summary>
/// Certificates as a company has them: <c>ca.pem</c> is the root, and an intermediate CA issues them.
/// </summary>
[Exempt(Need.RealTime, "It only dates certificates, which last for days.")]
internal sealed class CertificateFolder : IDisposable
{
    public const string ServerAuth = "1.3.6.1.5.5.7.3.1";
    public const string ClientAuth = "1.3.6.1.5.5.7.3.2";

    public static readonly TimeSpan Year = TimeSpan.FromDays(365);
    public static readonly TimeSpan ListValidity = TimeSpan.FromDays(7);

    private readonly TempFolder _folder = new();
    private readonly DateTimeOffset _now;
    private byte _serial;

    /// <param name="now">The time at which all of it is issued; by default now.</param>
    /// <param name="rootLasts">The rest of the root's validity; by default a year.</param>
    public CertificateFolder(DateTimeOffset? now = null, TimeSpan? rootLasts = null)
    {
        _now = now ?? DateTimeOffset.UtcNow;
        Root = Authority("root", by: null, rootLasts);
        Issuing = Authority("issuing", Root);
        Trust(Root);
        Revoke();
    }

    public X509Certificate2 Root { get; }

    /// <summary>The CA of the next certificates.</summary>
    public X509Certificate2 Issuing { get; set; }

    public string this[string name] => Path.Combine(_folder.Path, name);

    /// <summary>Creates a CA. Those of two folders differ only in their keys.</summary>
    public X509Certificate2 Authority(
        string name, X509Certificate2? by, TimeSpan? lasts = null, bool isCa = true)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, false, 0, critical: true));
        var (from, until) = (_now - Year, _now + (lasts ?? Year));
        return by is null
            ? request.CreateSelfSigned(from, until)
            : Sign(request, by, from, until).CopyWithPrivateKey(key);
    }

    /// <summary>Replaces the trusted CAs.</summary>
    public void Trust(params X509Certificate2[] authorities) =>
        File.WriteAllLines(this["ca.pem"], authorities.Select(one => one.ExportCertificatePem()));

    /// <summary>Issues a certificate, with its CA and key in one file. A client has no hosts.</summary>
    public string Issue(
        string name, string[] hosts, DateTimeOffset? at = null, TimeSpan? validity = null,
        string[]? usages = null, AsymmetricAlgorithm? key = null, bool withIssuer = true)
    {
        using var usual = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        key ??= usual;
        var request = new CertificateRequest(new($"CN={name}"), new PublicKey(key), HashAlgorithmName.SHA256);
        usages ??= hosts.Length > 0 ? [ServerAuth, ClientAuth] : [ClientAuth];
        OidCollection oids = [.. usages.Select(usage => new Oid(usage))];
        if (oids.Count > 0) request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(oids, false));
        if (hosts.Length > 0) request.CertificateExtensions.Add(NamesOf(hosts));

        using var made = Sign(request, Issuing, (at ?? _now).AddHours(-1), (at ?? _now) + (validity ?? Year));
        var issuer = withIssuer ? Issuing.ExportCertificatePem() : "";
        File.WriteAllLines(
            this[name + ".pem"], [made.ExportCertificatePem(), issuer, key.ExportPkcs8PrivateKeyPem()]);
        return this[name + ".pem"];
    }

    public void Revoke(params string[] names)
    {
        var list = new CertificateRevocationListBuilder();
        foreach (var name in names)
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(this[name + ".pem"]));
            list.AddEntry(certificate);
        }

        var encoded = list.Build(Issuing, 1, _now + ListValidity, HashAlgorithmName.SHA256, thisUpdate: _now);
        File.WriteAllText(this["revoked.pem"], PemEncoding.WriteString("X509 CRL", encoded));
    }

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

    private static X509Extension NamesOf(string[] hosts)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var host in hosts)
        {
            if (IPAddress.TryParse(host, out var address)) names.AddIpAddress(address);
            else names.AddDnsName(host);
        }

        return names.Build();
    }

    // This overload lets a certificate outlive its CA, as other tools do.
    private X509Certificate2 Sign(
        CertificateRequest request, X509Certificate2 by, DateTimeOffset from, DateTimeOffset until)
    {
        using var key = by.GetECDsaPrivateKey()!;
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        return request.Create(by.SubjectName, signer, from, until, [++_serial]);
    }
}
