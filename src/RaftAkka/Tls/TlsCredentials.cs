using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>The certificates, key and revocation lists in the files of <see cref="TlsSettings"/>.</summary>
internal sealed class TlsCredentials
{
    private TlsCredentials(SslStreamCertificateContext own, X509Certificate2Collection authorities, RevocationList revoked) =>
        (Own, Authorities, Revoked) = (own, authorities, revoked);

    /// <summary>This process's certificate with its key and the intermediate certificates.</summary>
    public SslStreamCertificateContext Own { get; }

    /// <summary>The trusted CA certificates. The machine's trust store is not used.</summary>
    public X509Certificate2Collection Authorities { get; }

    public RevocationList Revoked { get; }

    /// <summary>Checks <c>raft.tls</c> and its files before an actor system starts with them.</summary>
    /// <returns>The settings; null if TLS is off.</returns>
    /// <exception cref="RaftConfigurationException">The settings or a file are invalid; the message says why.</exception>
    public static TlsSettings? Require(Config config)
    {
        try
        {
            var settings = TlsSettings.From(config);
            if (settings is not null) Read(settings, ReadFiles(settings));
            if (settings?.ForClients() is { } clients && clients != settings) Read(clients, ReadFiles(clients));
            return settings;
        }
        catch (TlsFileException e)
        {
            throw new RaftConfigurationException("raft.tls", [e.Message]);
        }
    }

    /// <summary>Reads the files into memory.</summary>
    /// <exception cref="TlsFileException">A file is not readable; the message names it.</exception>
    public static Dictionary<string, byte[]> ReadFiles(TlsSettings settings)
    {
        var files = new Dictionary<string, byte[]>();
        foreach (var file in settings.Files)
        {
            try
            {
#pragma warning disable RS0030 // IDisk is for the data directory; these files are only read.
                files[file] = File.ReadAllBytes(file);
#pragma warning restore RS0030
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new TlsFileException(file, e.Message.TrimEnd('.'), "Check the name in raft.tls and the permissions", e);
            }
        }

        return files;
    }

    /// <summary>Parses the files.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="files">The files' contents, by name.</param>
    /// <exception cref="TlsFileException">A file is invalid; the message names it.</exception>
    public static TlsCredentials Read(TlsSettings settings, IReadOnlyDictionary<string, byte[]> files)
    {
        var (own, chain) = Parse(settings.Certificate, () => ReadOwn(settings, files));
        if (!own.HasPrivateKey)
            throw new TlsFileException(
                settings.Certificate, "it has no private key", "Set raft.tls.key to the file with the key, or append the key to this file");

        var authorities = new X509Certificate2Collection();
        foreach (var file in settings.Authorities)
        {
            var found = Parse(file, () => CertificatesIn(Encoding.Latin1.GetString(files[file])));
            if (found.Count == 0)
                throw new TlsFileException(file, "it contains no certificate in PEM format", "Use the certificate of a CA");
            authorities.AddRange(found);
        }

        var revoked = new RevocationList();
        foreach (var file in settings.Revoked)
            Parse(file, () =>
            {
                revoked.Add(files[file]);
                return true;
            });

        // Offline: no network requests during handshakes.
        return new TlsCredentials(SslStreamCertificateContext.Create(own, chain, offline: true), authorities, revoked);
    }

    private static (X509Certificate2 Own, X509Certificate2Collection Chain) ReadOwn(
        TlsSettings settings, IReadOnlyDictionary<string, byte[]> files)
    {
        var file = files[settings.Certificate];
        var text = Encoding.Latin1.GetString(file);
        if (!text.Contains("-----BEGIN", StringComparison.Ordinal))
        {
            var all = X509CertificateLoader.LoadPkcs12Collection(file, settings.Password);
            var withKey = all.FirstOrDefault(one => one.HasPrivateKey) ?? all[0];
            return (withKey, [.. all.Where(one => one != withKey)]);
        }

        var key = settings.Key is null ? text : Encoding.Latin1.GetString(files[settings.Key]);
        var chain = CertificatesIn(text);
        if (chain.Count == 0) throw new CryptographicException("it contains no certificate");
        if (!key.Contains("PRIVATE KEY-----", StringComparison.Ordinal)) return (chain[0], []);

        var own = settings.Password is null
            ? X509Certificate2.CreateFromPem(text, key)
            : X509Certificate2.CreateFromEncryptedPem(text, key, settings.Password);
        return (WithUsableKey(own), [.. chain.Skip(1)]);
    }

    // The TLS of Windows runs in another process, and cannot use a key that exists only in this one's memory.
    private static X509Certificate2 WithUsableKey(X509Certificate2 certificate)
    {
        if (!OperatingSystem.IsWindows()) return certificate;
        using (certificate) return X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), password: null);
    }

    private static X509Certificate2Collection CertificatesIn(string pem)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(pem);

        // ImportFromPem skips a certificate that is cut off.
        return certificates.Count == pem.AsSpan().Count("-----BEGIN CERTIFICATE-----")
            ? certificates
            : throw new CryptographicException("one of its certificates is damaged");
    }

    private static T Parse<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException or FormatException)
        {
            // .NET's message does not contain the password.
            throw new TlsFileException(file, e.Message.TrimEnd('.'), "Check the file, its key and raft.tls.password", e);
        }
    }
}

/// <summary>A file with certificates, keys or revocation lists is invalid or not readable.</summary>
internal sealed class TlsFileException(string file, string problem, string cure, Exception? inner = null)
    : Exception($"{file} cannot be used for TLS: {problem}. {cure}.", inner);
