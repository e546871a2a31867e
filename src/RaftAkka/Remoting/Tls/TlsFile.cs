using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace RaftAkka.Tls;

/// <summary>A file with certificates, a key or revocation lists: PEM in any encoding, or binary.</summary>
internal sealed class TlsFile(string name, byte[] bytes)
{
    public string Name => name;

    public byte[] Bytes => bytes;

    /// <summary>The text of a PEM file; null for any other file.</summary>
    public string? Pem { get; } = PemOf(bytes);

    /// <summary>The certificates of a PEM, DER or PKCS #7 file, at least one.</summary>
    /// <exception cref="TlsFileException">The file has none, or a damaged one.</exception>
    public X509Certificate2Collection Certificates()
    {
        var parts = BinaryFormat() is X509ContentType.Cert or X509ContentType.Pkcs7 ? [bytes] : PemParts();
        var found = new X509Certificate2Collection();

        // A part that is cut off is not found.
        if (parts.Count < Pem.AsSpan().Count("-----BEGIN CERTIFICATE-----")
            || !parts.TrueForAll(part => TryAdd(part, found)))
            throw Refuse("one of its certificates is damaged", "Copy the file again");
        return found.Count > 0 ? found : throw Lacks("certificate");
    }

    /// <summary>The format of a file that is not PEM.</summary>
    public X509ContentType BinaryFormat()
    {
        if (Pem is not null || bytes.Length == 0) return X509ContentType.Unknown;
        try
        {
            return X509Certificate2.GetCertContentType(bytes);
        }
        catch (CryptographicException)
        {
            return X509ContentType.Unknown;
        }
    }

    public bool Has(string text) => Pem?.Contains(text, StringComparison.Ordinal) ?? false;

    public TlsFileException Refuse(string problem, string cure) => new(name, problem, cure);

    /// <summary>Says what the file lacks, and what it has instead.</summary>
    public TlsFileException Lacks(string wanted)
    {
        var instead = bytes.Length == 0 ? "; it is empty"
            : PemEncoding.TryFind(Pem.AsSpan(), out var first) ? $"; its first part is '{Pem![first.Label]}'"
            : BinaryFormat() == X509ContentType.Pkcs12 ? "; it is a PKCS #12 file"
            : "";
        return Refuse(
            $"it contains no {wanted} in PEM or DER format{instead}", "Check the file's name in raft.tls");
    }

    private List<byte[]> PemParts()
    {
        var parts = new List<byte[]>();
        for (var rest = Pem.AsSpan(); PemEncoding.TryFind(rest, out var at); rest = rest[at.Location.End..])
        {
            if (rest[at.Label] is "CERTIFICATE" or "PKCS7")
                parts.Add(Convert.FromBase64String(rest[at.Base64Data].ToString()));
        }

        return parts;
    }

    // A Windows CA delivers its chain as PKCS #7, with the label of a certificate.
    private static bool TryAdd(byte[] part, X509Certificate2Collection found)
    {
        try
        {
#pragma warning disable SYSLIB0057 // Its successor for PKCS #7 needs another package.
            if (X509Certificate2.GetCertContentType(part) == X509ContentType.Pkcs7) found.Import(part);
            else found.Add(X509CertificateLoader.LoadCertificate(part));
#pragma warning restore SYSLIB0057
            return true;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return false;
        }
    }

    // PEM is ASCII. Without zeros and byte order marks, all Unicode encodings read the same, also where
    // files in several encodings were joined.
    private static string? PemOf(byte[] bytes)
    {
        var ascii = new StringBuilder(bytes.Length);
        foreach (var one in bytes)
            if (one != 0) ascii.Append(one is >= 0x20 and < 0x7F ? (char)one : '\n');

        // The first of two joined files may have lacked its last line break.
        var text = ascii.Replace("----------BEGIN", "-----\n-----BEGIN").ToString();
        return text.Contains("-----BEGIN", StringComparison.Ordinal) ? text : null;
    }
}
