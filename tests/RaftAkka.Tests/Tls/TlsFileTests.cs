using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Configuration;
using RaftAkka.Settings;
using RaftAkka.Tls;

namespace RaftAkka.Tests.Tls;

/// <summary>Files as editors, Windows and the tools of CAs write them.</summary>
public sealed class TlsFileTests : IDisposable
{
    private const string Password = "secret";

    private static readonly PbeParameters Encryption =
        new(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1);

    private readonly CertificateFolder _files = new();
    private readonly ECDsa _key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
    private readonly X509Certificate2 _leaf;

    public TlsFileTests()
    {
        _leaf = X509Certificate2.CreateFromPemFile(_files.Issue("n1", ["n1.example.com"], key: _key));
        File.WriteAllText(_files["n1.key"], _key.ExportPkcs8PrivateKeyPem());
    }

    public void Dispose()
    {
        _leaf.Dispose();
        _key.Dispose();
        _files.Dispose();
    }

    [Theory]
    [InlineData("utf-8", true, "\r\n")]
    [InlineData("utf-8", false, "\r")]
    [InlineData("utf-8", false, "\u00a0\n")]
    [InlineData("utf-16", true, "\r\n")]
    [InlineData("utf-16", false, "\n")]
    [InlineData("utf-16BE", true, "\n")]
    [InlineData("utf-32", true, "\n")]
    public void All_PEM_files_are_read_in_any_encoding(string encoding, bool hasMark, string lineEnd)
    {
        _files.Revoke("n1");
        foreach (var file in (string[])["n1.pem", "n1.key", "ca.pem", "revoked.pem"])
        {
            var text = (hasMark ? "\ufeff" : "") + File.ReadAllText(_files[file]).ReplaceLineEndings(lineEnd);
            File.WriteAllBytes(_files[file], Encoding.GetEncoding(encoding).GetBytes(text));
        }

        Assert.True(AssertWhole(Load()).Revoked.Contains(_leaf));
    }

    [Theory]
    [InlineData("joined without a line break")]
    [InlineData("appended by PowerShell")]
    [InlineData("root first")]
    [InlineData("PKCS #12")]
    [InlineData("PKCS #12 with a line break")]
    public void A_chain_is_read_however_it_was_put_together(string form)
    {
        var (leaf, issuer) = (_leaf.ExportCertificatePem(), _files.Issuing.ExportCertificatePem());
        var pfx = new X509Certificate2Collection { _leaf, X509Certificate2.CreateFromPem(issuer) }
            .ExportPkcs12(Encryption, Password);
        File.WriteAllBytes(_files["n1.pem"], form switch
        {
            "joined without a line break" => Ascii(leaf + issuer),
            "appended by PowerShell" => [.. Ascii(leaf), .. Encoding.Unicode.GetBytes($"\ufeff{issuer}\r\n")],
            "root first" => Ascii($"{_files.Root.ExportCertificatePem()}\n{issuer}\n{leaf}"),
            "PKCS #12" => pfx,
            _ => [.. pfx, (byte)'\n'],
        });

        AssertWhole(Load(Password));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("PKCS7")]
    [InlineData("CERTIFICATE")]
    public void The_authorities_may_be_a_PKCS_7_bundle(string? label)
    {
        var bundle = new X509Certificate2Collection { _files.Root, _files.Issuing }
            .Export(X509ContentType.Pkcs7)!;
        File.WriteAllBytes(
            _files["ca.pem"], label is null ? bundle : Ascii(PemEncoding.WriteString(label, bundle)));

        Assert.True(AssertWhole(Load()).Authorities.Contains(_files.Issuing));
    }

    [Theory]
    [InlineData("PKCS #8")]
    [InlineData("SEC 1")]
    [InlineData("encrypted")]
    public void Certificates_and_keys_are_read_in_DER(string key)
    {
        File.WriteAllBytes(_files["n1.pem"], _leaf.RawData);
        File.WriteAllBytes(_files["ca.pem"], _files.Issuing.RawData);
        File.WriteAllBytes(_files["n1.key"], key switch
        {
            "PKCS #8" => _key.ExportPkcs8PrivateKey(),
            "SEC 1" => _key.ExportECPrivateKey(),
            _ => _key.ExportEncryptedPkcs8PrivateKey(Password, Encryption),
        });

        var read = Load(Password);

        Assert.Equal(_leaf.RawData, read.Own.TargetCertificate.RawData);
        Assert.True(read.Authorities.Contains(_files.Issuing));
    }

    [Theory]
    [InlineData("n1.key", "nothing", "", "no private key in PEM or DER format; it is empty")]
    [InlineData("n1.key", "a public key", "", "its first part is 'PUBLIC KEY'")]
    [InlineData("n1.key", "another key", "", "does not belong to the certificate in ")]
    [InlineData("n1.key", "an encrypted key", "", "its key is encrypted. Set raft.tls.password")]
    [InlineData("n1.key", "an encrypted key", "mistaken", "the password is wrong")]
    [InlineData("n1.pem", "nothing", "", "no certificate in PEM or DER format; it is empty")]
    [InlineData("n1.pem", "another key", "", "its first part is 'PRIVATE KEY'")]
    [InlineData("n1.pem", "Ed25519", "", "Ed25519. Use a certificate with an RSA or ECDSA key")]
    [InlineData("ca.pem", "half a chain", "", "one of its certificates is damaged")]
    [InlineData("ca.pem", "too much", "", "it is larger than 16 MiB")]
    public void The_file_at_fault_is_named_with_the_cause(
        string file, string content, string password, string cause)
    {
        using var other = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        File.WriteAllBytes(_files[file], content switch
        {
            "a public key" => Ascii(_key.ExportSubjectPublicKeyInfoPem()),
            "another key" => Ascii(other.ExportPkcs8PrivateKeyPem()),
            "an encrypted key" => Ascii(_key.ExportEncryptedPkcs8PrivateKeyPem(Password, Encryption)),
            "Ed25519" => WithEd25519Key(),
            "half a chain" => File.ReadAllBytes(_files["n1.pem"])[..800],
            "too much" => new byte[(16 << 20) + 1],
            _ => [],
        });

        var refused = Assert.Throws<RaftConfigurationException>(() => Load(password));

        Assert.Contains($"{file} cannot be used for TLS: ", refused.Message, StringComparison.Ordinal);
        Assert.Contains(cause, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_uncommon_key_is_refused_only_if_a_handshake_with_it_fails()
    {
        using var strong = ECDsa.Create(ECCurve.NamedCurves.nistP521);
        File.Copy(_files.Issue("n1", [], key: strong), _files["n1.key"], overwrite: true);
        Load();

#pragma warning disable CA5385 // It is too short, which is the point.
        using var weak = RSA.Create(512);
#pragma warning restore CA5385
        File.Copy(_files.Issue("n1", [], key: weak), _files["n1.key"], overwrite: true);
        var refused = Assert.Throws<RaftConfigurationException>(() => Load());

        Assert.Contains("at least 2048 bits", refused.Message, StringComparison.Ordinal);
    }

    private static byte[] Ascii(string text) => Encoding.ASCII.GetBytes(text);

    private byte[] WithEd25519Key()
    {
        var key = new PublicKey(new Oid("1.3.101.112"), null, new AsnEncodedData(new byte[32]));
        var signer = X509SignatureGenerator.CreateForECDsa(_key);
        return new CertificateRequest(_leaf.SubjectName, key, HashAlgorithmName.SHA256)
            .Create(_leaf.IssuerName, signer, _leaf.NotBefore, _leaf.NotAfter, [1]).RawData;
    }

    private TlsCredentials AssertWhole(TlsCredentials read)
    {
        Assert.Equal(_leaf.RawData, read.Own.TargetCertificate.RawData);
        Assert.Equal(_files.Issuing.RawData, read.Own.IntermediateCertificates[0].RawData);
        Assert.True(read.Authorities.Contains(_files.Root));
        return read;
    }

    private TlsCredentials Load(string password = "") =>
        TlsCredentials.Require(TlsSettings.From(ConfigurationFactory.ParseString(
            $"{_files.Settings("n1")}\nraft.tls {{ key = \"n1.key\", password = \"{password}\" }}"))!);
}
