using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace RaftAkka.Tls;

/// <summary>A process's certificate with its private key, and the other certificates in its file.</summary>
internal sealed record OwnCertificate(X509Certificate2 Leaf, X509Certificate2Collection Issuers)
{
    private const string Encrypted = "ENCRYPTED PRIVATE KEY";

    // A DER file does not say which of these it is.
    private static readonly string[] KeyLabels =
        ["PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY", Encrypted];

    /// <exception cref="TlsFileException">A file is invalid; the message names it.</exception>
    public static OwnCertificate Read(TlsFile file, TlsFile? key, string? password)
    {
        if (file.BinaryFormat() == X509ContentType.Pkcs12) return ReadPkcs12(file, password);

        var all = file.Certificates();
        if (key is null && !file.Has("PRIVATE KEY-----"))
            throw file.Refuse(
                "it has no private key",
                "Set raft.tls.key to the file with the key, or append the key to this file");

        key ??= file;
        string[] texts = key.Pem is { } pem
            ? [pem]
            : [.. KeyLabels.Select(label => PemEncoding.WriteString(label, key.Bytes))];

        // Some CAs deliver a chain with the root first.
        foreach (var certificate in all)
            foreach (var text in texts)
                if (TryJoin(certificate, text, password) is { } leaf)
                    return new(WithUsableKey(leaf), [.. all.Where(one => one != certificate)]);

        throw UnsupportedAlgorithmOf(all[0]) is { } algorithm
            ? file.Refuse($"its key is of the type {algorithm}", "Use a certificate with an RSA or ECDSA key")
            : Explain(key, file, password);
    }

    private static OwnCertificate ReadPkcs12(TlsFile file, string? password)
    {
        try
        {
            var all = X509CertificateLoader.LoadPkcs12Collection(file.Bytes, password);
            var leaf = all.FirstOrDefault(one => one.HasPrivateKey)
                ?? throw file.Refuse("it has no private key", "Export it again, with an RSA or ECDSA key");
            return new(leaf, [.. all.Where(one => one != leaf)]);
        }
        catch (CryptographicException e)
        {
            // .NET's message does not contain the password.
            throw file.Refuse(
                e.Message.TrimEnd('.'), "Check raft.tls.password, and that the key is RSA or ECDSA");
        }
    }

    private static X509Certificate2? TryJoin(X509Certificate2 certificate, string key, string? password)
    {
        try
        {
            return password is not null && key.Contains(Encrypted, StringComparison.Ordinal)
                ? X509Certificate2.CreateFromEncryptedPem(certificate.ExportCertificatePem(), key, password)
                : X509Certificate2.CreateFromPem(certificate.ExportCertificatePem(), key);
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or NotSupportedException)
        {
            return null;
        }
    }

    private static TlsFileException Explain(TlsFile key, TlsFile certificate, string? password)
    {
        const string Replace = "Use the key with which the certificate was requested";
        var foreign = $"does not belong to the certificate in {certificate.Name}";
        if (key.Has("Proc-Type: 4,ENCRYPTED"))
            return key.Refuse(
                "its key is encrypted in OpenSSL's old format", "Convert it with 'openssl pkcs8 -topk8'");
        if (key.Has(Encrypted))
            return password is null
                ? key.Refuse("its key is encrypted", "Set raft.tls.password")
                : key.Refuse($"the password is wrong, or the key {foreign}", "Check raft.tls.password");
        if (KeyLabels.Any(label => key.Has($"BEGIN {label}")))
            return key.Refuse($"its key {foreign}, or is damaged", Replace);
        return key is { Pem: null, Bytes: [0x30, ..] } && key.BinaryFormat() == X509ContentType.Unknown
            ? key.Refuse($"its DER key {foreign}, or needs another raft.tls.password", Replace)
            : key.Lacks("private key");
    }

    private static string? UnsupportedAlgorithmOf(X509Certificate2 certificate) =>
        certificate.GetKeyAlgorithm() switch
        {
            "1.2.840.10045.2.1" when certificate.GetKeyAlgorithmParameters() is [0x30, ..] =>
                "ECDSA without a named curve",
            "1.2.840.113549.1.1.1" or "1.2.840.10045.2.1" => null,   // RSA and ECDSA.
            "1.3.101.112" => "Ed25519",
            "1.3.101.113" => "Ed448",
            var other => certificate.PublicKey.Oid.FriendlyName ?? other,
        };

    /// <summary>
    /// The TLS of Windows runs in another process, and cannot use a key that exists only in this one's
    /// memory.
    /// </summary>
    public static X509Certificate2 WithUsableKey(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows()) return certificate;
        using (certificate)
            return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);
    }
}
