using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Akka.Configuration;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>The certificates, key and revocation lists that <see cref="TlsSettings"/> give.</summary>
internal sealed class TlsCredentials
{
    // For certificates and keys. All public CAs together take a quarter of a MiB.
    private const int FileMebibytesMax = 16;

    /// <summary>This process's certificate with its key and the intermediate certificates.</summary>
    public required SslStreamCertificateContext Own { get; init; }

    public required TrustedAuthorities Authorities { get; init; }

    public required RevocationList Revoked { get; init; }

    public required CertificateReview Review { get; init; }

    /// <summary>Whether a handshake would accept the certificate of the other side.</summary>
    public bool Trusts(TlsCredentials other, bool isServer, DateTimeOffset now)
    {
        var (usage, id) = isServer ? ("serverAuth", "1.3.6.1.5.5.7.3.1") : ("clientAuth", "1.3.6.1.5.5.7.3.2");
        using var chain = new X509Chain { ChainPolicy = Authorities.Policy() };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(id));
        chain.ChainPolicy.ExtraStore.AddRange(other.Own.IntermediateCertificates.ToArray());
        return (chain.Build(other.Own.TargetCertificate) || Authorities.RefusalOf(chain, usage, now) is null)
            && !chain.ChainElements.Any(element => Revoked.Contains(element.Certificate));
    }

    /// <summary>Checks <c>raft.tls</c> and its files before an actor system starts with them.</summary>
    /// <returns>The settings; null if TLS is off.</returns>
    /// <exception cref="RaftConfigurationException">The settings or a file are invalid; the message says why.</exception>
    public static TlsSettings? Require(Config config)
    {
        var settings = TlsSettings.From(config);
        if (settings is not null) Require(settings);
        if (settings?.ForClients() is { } clients && clients != settings) Require(clients);
        return settings;
    }

    /// <summary>Reads and parses the files.</summary>
    /// <exception cref="RaftConfigurationException">A file is invalid; the message says why.</exception>
    public static TlsCredentials Require(TlsSettings settings)
    {
        try
        {
            return Read(settings, ReadFiles(settings));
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
                if (Directory.Exists(file))
                    throw new TlsFileException(file, "it is a directory", "Name each file in raft.tls");
                using Stream stream = File.OpenRead(file);
#pragma warning restore RS0030
                files[file] = Read(stream, file, isLimited: !settings.Revoked.Contains(file));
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
        if (settings.HasSecret) return OfSecrets(settings);

        var authorities = settings.Authorities
            .SelectMany(file => Open(file).Certificates().Select(one => (File: file, Certificate: one)))
            .ToList();
        var revoked = new RevocationList();
        foreach (var file in settings.Revoked)
            Parse(file, () =>
            {
                revoked.Add(Open(file));
                return true;
            });

        return Parse(settings.Certificate, () =>
        {
            var own = OwnCertificate.Read(
                Open(settings.Certificate), settings.Key is { } key ? Open(key) : null, settings.Password);

            var context = ContextOf(own);
            if (TrialHandshake.FailureOf(context) is { } failure)
                throw new TlsFileException(
                    settings.Certificate, $"this machine's TLS library refuses it ({failure})",
                    "Use RSA with at least 2048 bits or ECDSA with P-256 or P-384, signed with SHA-256");

            // Such an address has no CAs, so its review goes by its own chain.
            if (!settings.AsksForCertificate)
                authorities = [.. own.Issuers.Prepend(own.Leaf).Select(one => (settings.Certificate, one))];
            var trusted = new TrustedAuthorities([.. authorities.Select(one => one.Certificate)]);
            var review = new CertificateReview(settings, own, trusted, authorities, revoked);
            return new TlsCredentials { Own = context, Authorities = trusted, Revoked = revoked, Review = review };
        });

        TlsFile Open(string file) => new(file, files[file]);
    }

    private static TlsCredentials OfSecrets(TlsSettings settings)
    {
        var own = new OwnCertificate(SecretCertificates.Issue(settings.Secrets[0]), Issuers: []);
        var authorities = settings.Secrets
            .Select(secret => (File: $"{settings}", Certificate: SecretCertificates.AuthorityOf(secret))).ToList();
        var trusted = new TrustedAuthorities([.. authorities.Select(one => one.Certificate)]);
        var revoked = new RevocationList();
        return new TlsCredentials
        {
            Own = ContextOf(own),
            Authorities = trusted,
            Revoked = revoked,
            Review = new CertificateReview(settings, own, trusted, authorities, revoked),
        };
    }

    private static SslStreamCertificateContext ContextOf(OwnCertificate own)
    {
        try
        {
            // Offline: no network requests during handshakes.
            return SslStreamCertificateContext.Create(own.Leaf, own.Issuers, offline: true);
        }
        catch (InvalidOperationException e)
            when (OperatingSystem.IsLinux() && Environment.GetEnvironmentVariable("HOME") is null or "")
        {
            throw new RaftConfigurationException("TLS", [
                $"The variable HOME is not set, and .NET cannot check certificates: {e.Message} Set HOME. "
                + "The directory may be read-only or missing.",
            ]);
        }
    }

    private static byte[] Read(Stream stream, string file, bool isLimited)
    {
        using var all = new MemoryStream();
        Span<byte> chunk = stackalloc byte[4096];
        while (stream.Read(chunk) is > 0 and var count)
        {
            if (isLimited && all.Length + count > FileMebibytesMax << 20)
                throw new TlsFileException(
                    file, $"it is larger than {FileMebibytesMax} MiB", "Check the file's name in raft.tls");
            all.Write(chunk[..count]);
        }

        return all.ToArray();
    }

    private static T Parse<T>(string file, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (
            e is CryptographicException or ArgumentException or FormatException or NotSupportedException)
        {
            throw new TlsFileException(file, e.Message.TrimEnd('.'), "Check the file", e);
        }
    }
}

/// <summary>A file with certificates, keys or revocation lists is invalid or not readable.</summary>
internal sealed class TlsFileException(string file, string problem, string cure, Exception? inner = null)
    : Exception($"{file} cannot be used for TLS: {problem}. {cure}.", inner);
