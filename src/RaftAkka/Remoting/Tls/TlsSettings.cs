using Akka.Configuration;
using Akka.Configuration.Hocon;
using RaftAkka.Access;
using RaftAkka.Hocon;
using RaftAkka.Settings;

namespace RaftAkka.Tls;

/// <summary>The settings below <c>raft.tls</c>, or those that a secret implies; see <c>tls.conf</c>.</summary>
/// <param name="Certificate">The file with this process's certificate and the intermediate certificates.</param>
/// <param name="Key">The file with the private key; null if the certificate file contains it.</param>
/// <param name="Password">The password of the private key; null if it is not encrypted.</param>
/// <param name="Authorities">The files with the trusted CA certificates.</param>
/// <param name="Revoked">The files with certificate revocation lists.</param>
/// <param name="ChecksHost">Whether a server's certificate must name the server's host.</param>
/// <param name="Access">What the owners of certificates may do.</param>
internal sealed record TlsSettings(
    string Certificate, string? Key, string? Password, IReadOnlyList<string> Authorities, IReadOnlyList<string> Revoked,
    bool ChecksHost, AccessRules Access)
{
    private const string Section = "raft.tls";
    private const string ClientsSection = "clients";
    private const string Auto = "auto";

    /// <summary>The keys of the section.</summary>
    public static readonly IReadOnlyList<string> Keys =
        [
            "enabled", "certificate", "key", "password", "authorities", "revoked", "check-host", "directory", "access", "key-policy",
            ClientsSection,
        ];

    /// <summary>
    /// The keys that have no effect without <c>enabled</c>. An endpoint can use the other clients.* keys
    /// without it.
    /// </summary>
    public static readonly IReadOnlyList<string> KeysOfFiles =
        ["certificate", "key", "authorities", "revoked", "access", "clients.authorities", "clients.revoked"];

    private static readonly string[] KeysOfClients = ["certificate", "key", "password", "authorities", "revoked"];

    /// <summary>Whether a web server's clients need a certificate.</summary>
    public bool AsksForCertificate { get; private init; } = true;

    /// <summary>
    /// The secrets, which replace all certificate files; empty if there are none. The first one is used for
    /// signing.
    /// </summary>
    public IReadOnlyList<ClusterSecret> Secrets { get; private init; } = [];

    public bool HasSecret => Secrets.Count > 0;

    /// <summary>The secrets' fingerprints, in order; empty if there are no secrets.</summary>
    public string Fingerprints => string.Join(", ", Secrets.Select(secret => secret.Fingerprint));

    private TlsSettings? Clients { get; init; }

    /// <summary>
    /// The settings for connections at <c>raft.listen-clients</c>. Values that are not set for clients are
    /// inherited.
    /// </summary>
    public TlsSettings ForClients() => Clients ?? this;

    /// <summary>All files in the settings.</summary>
    public IEnumerable<string> Files => HasSecret
        ? []
        : [Certificate, .. Key is null ? Array.Empty<string>() : [Key], .. Authorities, .. Revoked];

    // A record would print all members, also the password.
    public override string ToString() => HasSecret ? $"the secret {Fingerprints}" : $"{Section} with {Certificate}";

    /// <summary>
    /// Reads the settings for a transport. It first checks the HOCON for cycles, because a transport starts
    /// before the extensions that do so.
    /// </summary>
    public static TlsSettings? OfStarting(Config config)
    {
        HoconCycles.Refuse(config);
        return From(config);
    }

    /// <summary>Reads the settings; null if TLS is off.</summary>
    /// <exception cref="RaftConfigurationException">The settings have mistakes; the message lists them.</exception>
    public static TlsSettings? From(Config config)
    {
        var mistakes = new List<string>();
        var section = SectionOf(config);
        var tls = new SettingReader(section, Section, mistakes);
        var clients = new SettingReader(tls.Find(ClientsSection), $"{Section}.{ClientsSection}", mistakes);
        tls.RefuseUnknown(Keys);
        clients.RefuseUnknown(KeysOfClients);

        // An empty variable must not turn TLS off.
        if (tls.Find("enabled") is not null && tls.Text("enabled") is null)
            tls.Refuse("enabled", $"is empty. Expected {Units.OfBooleans}.");
        var isOn = Enabled(tls) is true;
        var access = section?.IsObject() is true ? AccessRules.Read(section.ToConfig(), mistakes) : new([], null);
        var home = tls.Text("directory") ?? "";
        var settings = new TlsSettings("", null, null, [], [], tls.Boolean("check-host", true), access);
        var secrets = SecretSettings.From(config);
        if (isOn && secrets.Count > 0)
        {
            tls.Refuse(
                "enabled",
                "is on, but this process also has a secret, which brings its own certificates. Turn it off, or "
                + "remove the secret if you need roles.");
        }
        else if (isOn)
        {
            if (tls.Text("certificate") is null)
                tls.Refuse(
                    "certificate",
                    "is not set and has no default. Set it to the file with this process's certificate.");
            if (tls.Texts("authorities").Count == 0)
                tls.Refuse(
                    "authorities",
                    "is not set and has no default. Set it to the certificates of the CAs that issue the "
                    + "certificates of servers and clients.");

            settings = settings.WithFiles(tls, home);
            var forClients = settings.WithFiles(clients, home);
            if (forClients != settings) settings = settings with { Clients = forClients };
        }
        else if (UnusedKey(config) is { } unused && tls.IsValid("enabled"))
        {
            tls.Refuse(unused, secrets.Count > 0
                ? "has no effect: with a secret, each holder makes its own certificate, and has all roles. "
                    + "Remove the setting, or the secret."
                : $"is set, but {Section}.enabled is not, so TLS would be off. Set it to on, or to off if "
                    + "you mean that.");
        }

        RefuseWithoutEffect(clients);
        SettingRules.Require(Section, mistakes);

        // Each holder of a secret can sign a certificate for any name, so names prove nothing.
        if (secrets.Count > 0)
            return settings with { Secrets = secrets, ChecksHost = false, Access = AccessRules.Administrators };
        return isOn ? settings : null;
    }

    /// <summary>The settings for an address without client certificates, even if TLS is off.</summary>
    /// <returns>Null if no certificate is set.</returns>
    public static TlsSettings? WithoutClientCertificates(Config config)
    {
        var mistakes = new List<string>();
        var tls = new SettingReader(SectionOf(config), Section, mistakes);
        var clients = new SettingReader(tls.Find(ClientsSection), $"{Section}.{ClientsSection}", mistakes);
        var home = tls.Text("directory") ?? "";
        var own = new TlsSettings("", null, null, [], [], false, new([], null))
            .WithFiles(tls, home).WithFiles(clients, home);
        SettingRules.Require(Section, mistakes);
        return own.Certificate is ""
            ? null
            : own with { Authorities = [], Revoked = [], AsksForCertificate = false };
    }

    /// <summary>Whether a configuration turns TLS on, even if other settings of TLS are missing.</summary>
    public static bool IsOn(Config config) =>
        SecretSettings.IsSet(config) || Enabled(new(SectionOf(config), Section, [])) is true;

    /// <summary>Whether the user has written <c>enabled = off</c>, which permits ports without TLS.</summary>
    public static bool IsTurnedOff(Config config) => Enabled(new(SectionOf(config), Section, [])) is false;

    /// <summary>One of <see cref="KeysOfFiles"/> that is set without <c>enabled</c>; or null.</summary>
    public static string? UnusedKey(Config config)
    {
        var tls = new SettingReader(SectionOf(config), Section, []);
        return Enabled(tls) is null ? KeysOfFiles.FirstOrDefault(tls.Has) : null;
    }

    // Null if "enabled" is unset, auto or invalid.
    private static bool? Enabled(SettingReader tls)
    {
        if (tls.Text("enabled") is null or Auto) return null;

        var isOn = tls.Boolean("enabled", false);
        return tls.IsValid("enabled") ? isOn : null;
    }

    // GetConfig includes all fallbacks, but throws if the value is not a section.
    private static HoconValue? SectionOf(Config config) =>
        HoconTree.Find(config.Root, Section) is { } value && !value.IsObject()
            ? value
            : config.GetConfig(Section)?.Root;

    // Overrides the files in pairs: a section that sets a certificate also supplies its key, and one that
    // sets CAs also supplies their revocation lists.
    private TlsSettings WithFiles(SettingReader section, string home)
    {
        var changed = this;
        if (One("certificate") is { } certificate)
            changed = changed with
            {
                Certificate = certificate,
                Key = One("key"),

                // A secret that was made with echo ends with a line break.
                Password = section.ExactText("password")?.TrimEnd('\r', '\n'),
            };
        if (Many("authorities") is { Length: > 0 } authorities)
            changed = changed with { Authorities = authorities, Revoked = Many("revoked") };
        return changed;

        string? One(string key) => section.Text(key) is { } path ? Full(key, path) : null;

        string[] Many(string key) => [.. section.Texts(key).Select(path => Full(key, path))];

        string Full(string key, string path)
        {
            var joined = Path.Combine(home, path);
            if ((PathRules.Mistake(path, home) ?? PathRules.Mistake(joined)) is not { } mistake)
                return Path.GetFullPath(joined);
            section.Refuse(key, $"is \"{joined}\", which {mistake}");
            return joined;
        }
    }

    private static void RefuseWithoutEffect(SettingReader clients)
    {
        Require("key", "certificate");
        Require("password", "certificate");
        Require("revoked", "authorities");

        void Require(string key, string needed)
        {
            if (clients.Texts(key).Count > 0 && clients.Texts(needed).Count == 0)
                clients.Refuse(key, $"has no effect without {clients.NameOf(needed)}. Set both, or neither.");
        }
    }
}
