using System.Reflection;
using RaftAkka.Testing;
using RaftAkka.Testing.Harness;
using RaftAkka.Tool.Up;

namespace RaftAkka.Campaigns.Deploys;

/// <summary>Where a copy runs. It keeps these addresses in all its starts.</summary>
/// <param name="Http">The address of its web server.</param>
/// <param name="Cluster">Its Raft address, or that of Akka.Remote with stock Akka.</param>
/// <param name="Prefix">The words before its command, which enter its network.</param>
internal sealed record CopyHost(string Http, string Cluster, string[] Prefix);

/// <summary>How the copies of the service in <c>tests/campaigns/wallets</c> are started.</summary>
/// <param name="Folder">The folder for their data and logs.</param>
/// <param name="Hosts">The first three are the servers, or the seed nodes.</param>
internal sealed record DeploySetup(string Folder, IReadOnlyList<CopyHost> Hosts)
{
    public const int Servers = 3;
    public const int CopiesMax = 5;

    /// <summary>With this variable, the events of a command store its <see cref="UserHeader"/>.</summary>
    public const string HeadersVariable = "Headers=true";

    /// <summary>The template's spin limit.</summary>
    public const string NoSpinning = "DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0";

    public const string UserHeader = "User";

    // See build-upgrade.sh.
    private const int ReleaseWith080 = 3;

    private const string SleepingScheduler =
        "akka.scheduler.implementation = \"RaftAkka.Dispatch.ApplicationScheduler, RaftAkka\"";

    // As in the template's appsettings.json.
    private const string ElectionTimeouts = "akka.raft-cluster.election-timeout { min = 1 s, max = 1500 ms }";

    // Unlike the service's project, the template keeps TieredPGO.
    // Its data is not below the content root, where ASP.NET Core watches each write.
    private static readonly string[] TemplateVariables =
    [
        "AsTemplate=true", "DOTNET_TieredPGO=1",
        "DOTNET_hostBuilder__reloadConfigOnChange=false",
    ];

    /// <summary>The connection string for stock Akka; null for RaftAkka.</summary>
    public string? Postgres { get; init; }

    /// <summary>Without it and without <see cref="Postgres"/>, the events stay in memory.</summary>
    public bool HasData { get; init; } = true;

    /// <summary>Whether the copy gets no list of servers. With data, it then has an embedded node.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Settings that differ from the defaults.</summary>
    public string? Hocon { get; init; }

    /// <summary>Whether the copies must be able to return to a release that is built with 0.8.0.</summary>
    public bool Downgrades { get; init; }

    /// <summary>A folder of builds, in place of the one that the variable <c>WALLETS</c> names.</summary>
    public string? Builds { get; init; }

    /// <summary>The file with the copies' secret; null if they have none.</summary>
    public string? SecretFile { get; private init; }

    public TimeSpan PollInterval { get; init; } = TimeSpan.FromSeconds(1);

    public static CopyHost[] OnNetwork(NodeNetwork network, int copies) =>
    [
        .. Enumerable.Range(0, copies).Select(copy => new CopyHost(
            Http: $"{NodeNetwork.HostOf(copy)}:8080",
            Cluster: $"{NodeNetwork.HostOf(copy)}:4051",
            Prefix: network.Enter(copy))),
    ];

    public static CopyHost[] OnLoopback() =>
    [
        .. FreePorts.Find(2 * CopiesMax).Chunk(2)
            .Select(ports => new CopyHost($"127.0.0.1:{ports[0]}", $"127.0.0.1:{ports[1]}", [])),
    ];

    /// <summary>Adds the template's spin limit and scheduler.</summary>
    public DeploySetup WithTemplateRuntime() =>
        WithVariables(NoSpinning) with { Hocon = $"{Hocon}\n{SleepingScheduler}" };

    /// <summary>Adds those, and the template's TieredPGO, election timeouts, logger and transport.</summary>
    public DeploySetup AsTemplate() => (this with { Hocon = $"{Hocon}\n{ElectionTimeouts}" })
        .WithTemplateRuntime().WithVariables(TemplateVariables);

    /// <summary>Makes a secret, and gives it to all copies.</summary>
    public DeploySetup WithSecret()
    {
        var file = Path.Combine(Folder, "secret");
        File.WriteAllText(file, Secrets.New());
        return this with
        {
            SecretFile = file,
            Hocon = $"{Hocon}\nakka.raft-cluster.secret-file = {HoconPath.Quoted(file)}",
        };
    }

    /// <param name="variables">Each has the form NAME=VALUE.</param>
    public DeploySetup WithVariables(params string[] variables) => this with
    {
        Hosts = [.. Hosts.Select(host => host with { Prefix = [.. host.Prefix, "env", .. variables] })],
    };

    public string[] CommandOf(int copy, int release, params string[] adds)
    {
        var host = Hosts[copy];
        string[] storage = Postgres is not null ? ["--Postgres", Postgres]
            : HasData ? ["--Data", $"data-{copy}"]
            : [];
        string[] servers = IsAlone
            ? ["--environment", "Development"]
            : ["--Servers", string.Join(',', Hosts.Take(Servers).Select(server => server.Cluster))];

        // The upgrades from 0.8.0, which does not know the permit, have several servers on loopback.
        var needsPermit = Hosts.Count == 1 || !Hosts[0].Cluster.StartsWith("127.", StringComparison.Ordinal);
        var section = $"akka.raft-cluster {{ require-tls = off\n{(needsPermit ? Permit.Hocon : "")} }}";
        var hold = Downgrades && release > ReleaseWith080 ? "akka.raft-cluster.hold-feature-level = on" : "";
        string[] hocon = ["--Hocon", $"{section}\n{hold}\n{Hocon}"];
        string[] additions = adds.Length == 0 ? [] : ["--Adds", string.Join(',', adds)];
        return
        [
            .. host.Prefix, "dotnet", Path.Combine(FolderOf(release, Builds), "Wallets.dll"),
            "--urls", $"http://{host.Http}", "--Address", host.Cluster,
            .. servers, .. storage, .. hocon, .. additions,
        ];
    }

    public static string FolderOf(int release, string? builds = null)
    {
        if ((builds ?? Environment.GetEnvironmentVariable("WALLETS")) is { Length: > 0 } published)
            return Path.GetFullPath(Path.Combine(published, $"Release{release}"));

        var assembly = typeof(DeploySetup).Assembly;
        var sources = assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(data => data.Key == "Wallets").Value!;
        var configuration = assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        return Path.Combine(sources, $"Release{release}", "bin", configuration, "net11.0");
    }
}
