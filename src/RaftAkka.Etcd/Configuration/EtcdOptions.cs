using System.Net;
using System.Text.RegularExpressions;
using Akka.Configuration;
using RaftAkka.Hocon;
using RaftAkka.KeyValue.Data;
using RaftAkka.Memory;
using RaftAkka.Protocol.Membership;
using RaftAkka.Settings;
using RaftAkka.Tcp;
using RaftAkka.Tls;

namespace RaftAkka.Etcd.Configuration;

/// <summary>
/// The options of an etcd endpoint. Their initial values come from <c>raft.etcd</c> in the server's HOCON.
/// </summary>
public sealed partial class EtcdOptions
{
    private const string Section = "raft.etcd";
    private const int MiB = 1024 * 1024;
    private const long MemoryMin = 32 * MiB;

    private const string UseCertificates =
        "Make certificates for the servers and etcd's clients with 'raftakka cert', and set raft.tls.";

    private static readonly string[] Keys =
    [
        "listen", "advertise", "insecure", "version", "timeout", "request-bytes-max", "memory-max",
        "connections-max", "progress-interval", "transaction-operations-max",
        "client-certificates", "token-ttl", "skip-auth",
    ];

    /// <summary>The address, <c>host:port</c>, for gRPC and JSON. Default: null, no endpoint.</summary>
    public string? Listen { get; set; }

    /// <summary>
    /// The address, <c>host:port</c>, shown in the member list. Default: <see cref="Listen"/>, with the
    /// server's own host in place of a wildcard.
    /// </summary>
    public string? Advertise { get; set; }

    /// <summary>
    /// Whether the endpoint may run without TLS beyond loopback, or although the cluster has TLS. Everybody
    /// who can connect may then read and change all data. Default: no.
    /// </summary>
    public bool Insecure { get; set; }

    /// <summary>
    /// Whether clients need certificates if the cluster has TLS. If not, the endpoint has TLS even if the
    /// cluster has none, and only users and passwords limit its callers. Default: yes.
    /// </summary>
    public bool ClientCertificates { get; set; } = true;

    /// <summary>How long a login's token lasts. Default: 0, until its user's password changes.</summary>
    public TimeSpan TokenTtl { get; set; }

    /// <summary>
    /// Whether this endpoint ignores users, so that a lost root password can be replaced. It must then listen
    /// on a loopback address. Default: no.
    /// </summary>
    public bool SkipAuth { get; set; }

    /// <summary>The version of etcd that the endpoint reports. Default: 3.5.33.</summary>
    public string Version { get; set; } = "3.5.33";

    /// <summary>How long a call waits for the cluster. Default: 10 s.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum size of a request, up to 2 MiB. Default: 1.5 MiB, as in etcd.</summary>
    public int RequestBytesMax { get; set; } = 3 * MiB / 2;

    /// <summary>The longest list in a transaction, up to 32,768. Default: 128, as in etcd.</summary>
    public int TransactionOperationsMax { get; set; } = KeyValueLimits.OperationsMax;

    /// <summary>
    /// The memory for open calls and watches, in bytes, at least 32 MiB. One response can use a fifth of it.
    /// Default: 0, which means a quarter of the heap, and less as the store fills.
    /// </summary>
    public long MemoryMax { get; set; }

    /// <summary>
    /// The maximum number of connections. Default: 0, two for each MiB of the heap and at most 10,000.
    /// </summary>
    public int ConnectionsMax { get; set; }

    /// <summary>
    /// How often an idle watcher with <c>progress_notify</c> gets a progress notification. Default: 10 s.
    /// </summary>
    public TimeSpan ProgressInterval { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>The TLS of an endpoint without client certificates; otherwise null.</summary>
    internal TlsSettings? OwnTls { get; private set; }

    /// <summary>
    /// Whether the endpoint sends itself warm-up calls, so that their code is JIT-compiled early.
    /// </summary>
    internal bool WarmsUp { get; set; }

    /// <summary>How often the endpoint renews the lease of a lock whose caller has named none.</summary>
    internal TimeSpan LockRenewalInterval { get; set; } = TimeSpan.FromSeconds(10);

    internal string MinorVersion => $"{Version[..Version.LastIndexOf('.')]}.0";

    internal int Connections =>
        ConnectionsMax > 0 ? ConnectionsMax : (int)Math.Min(10_000, 2 * MemoryPlan.ProcessHeap / MiB);

    // As in etcd, a request that is a little too large is still read, so that it gets etcd's own error.
    internal int MessageBytesMax => RequestBytesMax + (MiB / 2);

    /// <summary>
    /// The endpoint's shares of a heap. Lease renewals get an extra quarter of the calls' share.
    /// </summary>
    internal (MemoryShare Calls, MemoryShare Renewals) SharesOf(long heap)
    {
        var (bytes, weight) = MemoryMax > 0 ? (MemoryMax, 0) : (Math.Max(MemoryMin, heap / 4), 2);
        return (new("etcd calls and watches", bytes, 4 * weight), new("etcd renewals", bytes / 4, weight));
    }

    /// <summary>Reads the options from HOCON, and lets the program change them.</summary>
    /// <exception cref="RaftConfigurationException">There are mistakes; the message lists them.</exception>
    internal static EtcdOptions From(Config config, Action<EtcdOptions>? configure)
    {
        var (mistakes, options) = (new List<string>(), new EtcdOptions());
        var section = HoconTree.Find(config.Root, Section) is { } value && !value.IsObject()
            ? value
            : config.GetConfig(Section)?.Root;
        var reader = new SettingReader(section, Section, mistakes);
        reader.RefuseUnknown(Keys);
        options.Read(reader);
        configure?.Invoke(options);
        options.Check(reader);
        if (options.Listen is not null) options.CheckAccess(config, reader);
        SettingRules.Require(Section, mistakes);
        if (options is { Listen: { } listen, OwnTls: null } && !TlsSettings.IsOn(config))
            new TlsRule(UseCertificates, $"{Section}.insecure = on", options.Insecure).Require(
                Section,
                [OpenPort.OnAnyAddress($"The etcd endpoint's port {listen}", Addresses.HostOf(listen))]);
        return options;
    }

    private void Read(SettingReader reader)
    {
        (Listen, Advertise) = (reader.Text("listen"), reader.Text("advertise"));
        Insecure = reader.Boolean("insecure", Insecure);
        ClientCertificates = reader.Boolean("client-certificates", ClientCertificates);
        TokenTtl = reader.Duration("token-ttl", TokenTtl);
        SkipAuth = reader.Boolean("skip-auth", SkipAuth);
        Version = reader.Text("version") ?? Version;
        Timeout = reader.Duration("timeout", Timeout);
        ProgressInterval = reader.Duration("progress-interval", ProgressInterval);
        RequestBytesMax = reader.Bytes("request-bytes-max", RequestBytesMax);
        TransactionOperationsMax = reader.Count("transaction-operations-max", TransactionOperationsMax);
        MemoryMax = reader.LongBytes("memory-max", MemoryMax);
        ConnectionsMax = reader.Count("connections-max", ConnectionsMax);
    }

    private void Check(SettingReader reader)
    {
        if (Listen is "") Listen = null;
        if (Advertise is "") Advertise = null;
        if (Listen is not null && AddressRules.MistakeOfForm(Listen) is { } listen)
            reader.Refuse("listen", $"is '{Listen}', which {listen}");
        if (Advertise is not null && AddressRules.Mistake(Advertise) is { } advertise)
            reader.Refuse("advertise", $"is '{Advertise}', which {advertise}");
        if (!VersionForm().IsMatch(Version))
            reader.Refuse("version", $"is '{Version}'. Expected a version like 3.5.33.");
        if (Timeout < TimeSpan.FromSeconds(2) || Timeout > TimeSpan.FromHours(1))
            reader.Refuse("timeout", $"is {Timeout}. Expected 2 s to 1 hour.");
        if (ProgressInterval < TimeSpan.FromMilliseconds(100) || ProgressInterval > TimeSpan.FromDays(1))
            reader.Refuse("progress-interval", $"is {ProgressInterval}. Expected 100 ms to 1 day.");
        if (RequestBytesMax is < 1024 or > 2 * MiB)
            reader.Refuse("request-bytes-max", $"is {RequestBytesMax} bytes. Expected 1 KiB to 2 MiB.");
        if (TransactionOperationsMax is < 1 or > EtcdLimits.LongOperationsMax)
            reader.Refuse(
                "transaction-operations-max",
                $"is {TransactionOperationsMax}. Expected 1 to {EtcdLimits.LongOperationsMax}.");
        if (MemoryMax is not 0 and < MemoryMin)
            reader.Refuse("memory-max", $"is {MemoryMax} bytes. Expected 0, or at least 32 MiB.");
        if (ConnectionsMax < 0) reader.Refuse("connections-max", $"is {ConnectionsMax}. Expected 0 or more.");
    }

    private void CheckAccess(Config config, SettingReader reader)
    {
        if (TokenTtl != TimeSpan.Zero && TokenTtl < TimeSpan.FromSeconds(1))
            reader.Refuse("token-ttl", $"is {TokenTtl}. Expected 0, or at least 1 s.");
        if (SkipAuth && AddressRules.MistakeOfForm(Listen!) is null && Addresses.HostOf(Listen!) is var host
            && host != "localhost"
            && !(IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address)))
            reader.Refuse("skip-auth", $"is on, which would open {Listen} to all. Listen on 127.0.0.1.");
        if (SecretSettings.IsSet(config) && !Insecure)
        {
            reader.Refuse(
                "listen",
                "is set, but etcd's clients cannot use a secret. Use raft.tls in place of the secret, or set "
                + "raft.etcd.insecure = on, which opens the endpoint to all who can reach it.");
            return;
        }

        if (ClientCertificates) return;

        if (Insecure)
            reader.Refuse(
                "client-certificates", "is off, which asks for TLS, but insecure is on. Choose one.");
        else if ((OwnTls = TlsSettings.WithoutClientCertificates(config)) is null)
            reader.Refuse(
                "client-certificates",
                "is off, which asks for TLS. Set raft.tls.clients.certificate and key.");
        else TlsCredentials.Require(OwnTls);
    }

    [GeneratedRegex(@"^3\.[0-9]{1,4}\.[0-9]{1,4}\z")]
    private static partial Regex VersionForm();
}
