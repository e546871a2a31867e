using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RaftAkka.Client;
using RaftAkka.Etcd.Configuration;
using RaftAkka.Hosting;
using RaftAkka.Hosting.Runtime;
using RaftAkka.Hosts;
using RaftAkka.KeyValue;
using RaftAkka.Testing;
using RaftAkka.Tool.Certificates;
using RaftAkka.Tool.Up;

namespace RaftAkka.Etcd.Tests;

/// <summary>Servers with etcd endpoints, each in an application of its own in this process.</summary>
public class EndpointCluster : IAsyncLifetime
{
    private readonly string _directory = Directory.CreateTempSubdirectory("raftakka-etcd-").FullName;
    private readonly List<EtcdCaller> _callers = [];
    private readonly IHost?[] _hosts;
    private readonly IReadOnlyList<int> _ports;

    public EndpointCluster()
        : this(servers: 1)
    {
    }

    internal EndpointCluster(int servers) =>
        (_hosts, _ports) = (new IHost[servers], FreePorts.Find(2 * servers));

    internal string Name { get; init; } = "tests";

    /// <summary>The access rules, in HOCON; null for a cluster without TLS.</summary>
    internal string? Rules { get; init; }

    internal Action<EtcdOptions>? Configure { get; init; }

    internal Func<Protocol.IStateMachine> Machine { get; init; } = () => new KeyValueMachine();

    /// <summary>What the servers restore from an empty backup target; null for no target.</summary>
    internal string? Restores { get; init; }

    /// <summary>The number of servers that do not start.</summary>
    internal int Absent { get; init; }

    /// <summary>
    /// Whether elections have the product's timing, for a test in which servers are lost. Otherwise a
    /// leader outlasts stalls of this process, and several servers take seconds for each election.
    /// </summary>
    internal bool FailsOver { get; init; }

    /// <summary>A native client.</summary>
    internal IKeyValueClient Native => _hosts[0]!.Services.GetRequiredService<IKeyValueClient>();

    internal RaftClient Raft => _hosts[0]!.Services.GetRequiredService<RaftClient>();

    /// <summary>The bytes that the calls of the first endpoint hold.</summary>
    internal long MemoryUsed => FirstEndpoint.MemoryUsed;

    internal EtcdEndpoint FirstEndpoint => _hosts[0]!.Services.GetServices<IHostedService>()
        .OfType<EtcdHosting.HostedEndpoint>().Single().Endpoint!;

    private CertificateDirectory Certificates => new(_directory, TimeProvider.System);

    public async Task InitializeAsync()
    {
        if (Rules is not null)
        {
            Certificates.CreateAuthority("tests", TimeSpan.FromDays(100));
            Certificates.Issue("server", ["127.0.0.1"], TimeSpan.FromDays(100));
            Revoke();
        }

        await File.WriteAllTextAsync(Path.Combine(_directory, "raft.conf"), Rules is null ? "raft {}" : $$"""
            raft.tls {
              enabled = on, certificate = "server.pem", key = "server.key", authorities = ["ca.pem"]
              revoked = revoked.pem
              access = [{ names = ["CN=server"], roles = [peer] }, {{Rules}}]
            }
            """);
        await File.AppendAllTextAsync(PathOf("raft.conf"), $"\n{Patience.Akka}");
        await Task.WhenAll(Enumerable.Range(0, _hosts.Length - Absent).Select(StartAsync));
    }

    public async Task DisposeAsync()
    {
        foreach (var caller in _callers) caller.Dispose();
        await Task.WhenAll(Enumerable.Range(0, _hosts.Length).Select(StopAsync));
        Directory.Delete(_directory, recursive: true);
    }

    internal string AddressOf(int server) => $"127.0.0.1:{_ports[_hosts.Length + server]}";

    internal string NativeAddressOf(int server) => $"127.0.0.1:{_ports[server]}";

    /// <summary>Replaces the revocation list.</summary>
    internal void Revoke(params string[] names)
    {
        using var authority = X509Certificate2.CreateFromPemFile(PathOf("ca.pem"), PathOf("ca.key"));
        var list = new CertificateRevocationListBuilder();
        foreach (var name in names)
        {
            using var revoked = X509CertificateLoader.LoadCertificateFromFile(PathOf($"{name}.pem"));
            list.AddEntry(revoked);
        }

        var encoded = list.Build(authority, 1, authority.NotAfter, HashAlgorithmName.SHA256);
        File.WriteAllText(PathOf("revoked.pem"), PemEncoding.WriteString("X509 CRL", encoded));
    }

    internal string PathOf(string file) => Path.Combine(_directory, file);

    /// <summary>Connects without TLS.</summary>
    internal EtcdCaller Connect(int server = 0) => Keep(new EtcdCaller($"http://{AddressOf(server)}", new()));

    /// <summary>Connects with TLS, and with the certificate of a name unless it is null.</summary>
    internal EtcdCaller ConnectAs(string? name, int server = 0)
    {
        var authority = X509CertificateLoader.LoadCertificateFromFile(Certificates.CertificateOf("ca"));
        var tls = new SslClientAuthenticationOptions
        {
            CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { authority },
                RevocationMode = X509RevocationMode.NoCheck,
            },
        };
        if (name is not null)
        {
            var (certificate, key) = (Certificates.CertificateOf(name), Certificates.KeyOf(name));
            if (!File.Exists(certificate)) Certificates.Issue(name, [], TimeSpan.FromDays(100));
            using var read = X509Certificate2.CreateFromPemFile(certificate, key);
            tls.ClientCertificates =
                [X509CertificateLoader.LoadPkcs12(read.Export(X509ContentType.Pkcs12), null)];
        }

        return Keep(new EtcdCaller($"https://{AddressOf(server)}", tls));
    }

    /// <summary>Waits until all servers name the same leader, and returns the index of its caller.</summary>
    internal static Task<int> LeaderAsync(IEnumerable<EtcdCaller> callers) => Within.Eventually(
        "a leader that all know",
        async () =>
        {
            var all =
                await Task.WhenAll(callers.Select(one => one.Maintenance.StatusAsync(new()).ResponseAsync));
            return Array.FindIndex(all, one => all.All(other => other.Leader == one.Header.MemberId));
        },
        leader => leader >= 0);

    /// <summary>Ends a server without a transfer of its leadership.</summary>
    internal async Task StopAsync(int server)
    {
        if (Interlocked.Exchange(ref _hosts[server], null) is IAsyncDisposable host)
            await host.DisposeAsync();
    }

    internal bool HasFailedToDial(int server, int other) =>
        RaftHost.Of(ServerOf(server).Group!.System).Dials.At($"127.0.0.1:{_ports[other]}") is not null;

    /// <summary>From now on, an endpoint learns of new records as if its own server lagged.</summary>
    internal void HideRecords(int server) => GroupOf(server).Machine = null;

    internal KeyValue.Storage.RecordTable RecordsOf(int server) =>
        ((KeyValueMachine)GroupOf(server).Machine!).State.Records;

    /// <summary>What the calls of an endpoint share, for the first server, which must have none.</summary>
    internal Calls.Backend NewBackend() => new(
        ServerOf(0).Group!.System, ServerOf(0).Settings, new() { Timeout = Patience.Limit },
        Akka.Event.NoLogger.Instance);

    private HostedServer ServerOf(int server) =>
        _hosts[server]!.Services.GetRequiredKeyedService<HostedServer>("");

    private LocalGroup GroupOf(int server) => RaftHost.Of(ServerOf(server).Group!.System).Groups["raft"];

    private EtcdCaller Keep(EtcdCaller caller)
    {
        _callers.Add(caller);
        return caller;
    }

    internal Task StartAsync(int server)
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Services
            .AddRaft(raft =>
            {
                (raft.Cluster, raft.Server) = (Name, $"n{server}");
                for (var at = 0; at < _hosts.Length; at++) raft.Members[$"n{at}"] = $"127.0.0.1:{_ports[at]}";
                raft.DataDirectory = Path.Combine(_directory, $"n{server}");
                raft.ConfigFile = Path.Combine(_directory, "raft.conf");
                raft.StateMachine = Machine;
                if (Restores is not null)
                    (raft.BackupTarget, raft.BackupRestore) =
                        (Directory.CreateDirectory(PathOf("backups")).FullName, Restores);
                if (_hosts.Length > 1 && !FailsOver) raft.Tune = Patience.ForServer;
            })
            .AddTypedClient<IKeyValueClient, KeyValueClient>()
            .AddEtcdEndpoint(etcd =>
            {
                (etcd.Listen, etcd.Timeout) = (AddressOf(server), Patience.Limit);
                Configure?.Invoke(etcd);
            });
        builder.Services.Configure<RaftClientOptions>(client => client.Tune = Patience.ForClient);
        return (_hosts[server] = builder.Build()).StartAsync();
    }
}
